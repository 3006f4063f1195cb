# The agent of a micro-VM: its first process, and the only one with privileges. It connects to the
# worker before any function runs, obeys the worker's orders (VmOrders), and reports (VmReports).
# It loads no modules and calls the x86-64 kernel directly, since each module would delay the boot.
use strict;

my %SYSCALL = (
  setsid => 112, setgroups => 116, setresuid => 117, setresgid => 119, mknod => 133, prctl => 157,
  mount => 165, sethostname => 170, clock_settime => 227, clock_gettime => 228, unshare => 272,
  pidfd_open => 434,
);
my ($RDONLY, $NOSUID, $NODEV, $REMOUNT, $BIND) = (1, 2, 4, 32, 4096);
my ($OUTPUT, $EXTENSION_OUTPUT, $SYNCED, $EXITED) = (1 .. 4);
my ($ROOT, $CGROUP, $PIPE_BYTES) = ("/sandbox", "/sys/fs/cgroup/function", 65536);

my ($worker, $shell, $shell_exit, $shell_input, %pipes, @overlays, @masked);

sub call {
  my ($name, @arguments) = @_;
  my $result = syscall($SYSCALL{$name}, @arguments);
  $result >= 0 or die "$name failed: $!\n";
  return $result;
}

sub read_file {
  open(my $file, "<", $_[0]) or return "";
  local $/;
  return scalar <$file>;
}

sub write_file {
  my ($path, $text) = @_;
  open(my $file, ">", $path) or die "$path: $!\n";
  print($file $text) && close($file) or die "$path: $!\n";
}

sub mount {
  my ($type, $source, $target, $flags, $options) = @_;
  eval { call("mount", $source, $target, $type, $flags | $NOSUID, $options // 0); 1 }
    or die "$target: $@";
}

# Creates a mount point in the sandbox. It replaces a link or file that a layer has in its way.
sub place {
  my ($target, $is_file) = @_;
  my @names = grep { length } split(m{/}, $target);
  my $path = $ROOT;
  while (@names) {
    $path .= "/" . shift @names;
    unlink $path if $target =~ m{^/opt/};
    next if -e $path;
    $is_file && !@names ? write_file($path, "") : mkdir $path;
  }
  return $path;
}

# An overlay makes room for mount points. It becomes read-only before the function starts.
sub overlay {
  my ($lower, $target) = @_;
  my ($upper, $work) = map { "/run/$_" . @overlays } qw(upper work);
  mkdir $_ for $upper, $work;
  mount("overlay", "overlay", $target, $NODEV, "lowerdir=$lower,upperdir=$upper,workdir=$work");
  push @overlays, $target;
}

sub bind_file {
  my ($source, $target) = @_;
  my $path = place($target, 1);
  mount("", $source, $path, $_) for $BIND, $BIND | $REMOUNT | $RDONLY | $NODEV;
}

sub mount_drive {
  my ($device) = @_;
  mkdir "/run/$device";
  mount("erofs", "/dev/$device", "/run/$device", $RDONLY | $NODEV);
  return "/run/$device";
}

sub mount_tmp {
  my $path = place("/tmp");
  mount("ext4", "/dev/$_[0]", $path, $NODEV, "nobarrier,discard,noinit_itable");
  rmdir "$path/lost+found";
  chown 0, 0, $path;
  chmod 01777, $path;
}

sub mount_devices {
  my ($shared_bytes) = @_;
  my $dev = place("/dev");
  mount("tmpfs", "dev", $dev, 0, "mode=755");
  for my $name (qw(null zero full random urandom tty)) {
    call("mknod", "$dev/$name", 020000, (stat "/dev/$name")[6]);
    chmod 0666, "$dev/$name";
  }
  my %links = (fd => "/proc/self/fd", stdin => "fd/0", stdout => "fd/1", stderr => "fd/2", ptmx => "pts/ptmx");
  symlink $links{$_}, "$dev/$_" for keys %links;
  mount("devpts", "devpts", place("/dev/pts"), 0, "ptmxmode=0666");
  mount("tmpfs", "shm", place("/dev/shm"), $NODEV, "mode=1777,size=$shared_bytes");
}

sub seed {
  my $bytes = pack("H*", $_[0]);
  my ($add_entropy, $reseed) = (0x40085203, 0x5207);
  open(my $random, ">", "/dev/urandom") or die "/dev/urandom: $!\n";
  ioctl($random, $add_entropy, my $pool = pack("l l/a", 8 * length $bytes, $bytes))
    && ioctl($random, $reseed, 0) or die "the kernel takes no seed: $!\n";
}

# An order is always a little late, so a clock that is less than a second ahead of it is right.
sub set_clock {
  my ($milliseconds) = @_;
  syscall($SYSCALL{clock_gettime}, 0, my $time = "\0" x 16);
  my ($seconds, $nanoseconds) = unpack("q q", $time);
  my $ahead = $seconds * 1000 + $nanoseconds / 1e6 - $milliseconds;
  return if $ahead >= 0 && $ahead < 1000;
  call("clock_settime", 0, pack("q q", $milliseconds / 1000, $milliseconds % 1000 * 1e6));
}

sub enter_sandbox {
  my ($user, $filter) = @_;
  my ($no_new_privileges, $set_seccomp, $filter_mode) = (38, 22, 2);
  write_file("$CGROUP/cgroup.procs", 0);
  setpriority(0, 0, 0);
  call("setsid");
  chroot($ROOT) && chdir("/") or die "chroot failed: $!\n";
  mount("proc", "proc", "/proc", $NODEV);
  mount("", "/dev/null", $_, $BIND) for grep { -f } @masked;
  call("setgroups", 0, 0);
  call($_, $user, $user, $user) for qw(setresgid setresuid);
  call("prctl", $no_new_privileges, 1, 0, 0, 0);
  call("prctl", $set_seccomp, $filter_mode, pack("S x6 P", length($filter) / 8, $filter));
  %ENV = ();
}

sub output_pipe {
  my ($set_flags, $nonblocking) = (4, 04000);
  pipe(my $reader, my $writer) or die "pipe failed: $!\n";
  fcntl($reader, $set_flags, $nonblocking);
  # Lets the function's user open /dev/stdout.
  chmod 0622, $writer;
  $pipes{$_[0]} = $reader;
  return $writer;
}

sub run {
  my ($user, $filter, $script, @command) = @_;
  my $new_pid_namespace = 0x20000000;
  place("/proc");
  mount("", "", $_, $BIND | $REMOUNT | $RDONLY | $NODEV) for @overlays;
  my ($output, $errors) = map { output_pipe($_) } $OUTPUT, $EXTENSION_OUTPUT;
  pipe(my $input, $shell_input) or die "pipe failed: $!\n";
  call("unshare", $new_pid_namespace);
  $shell = fork() // die "fork failed: $!\n";
  if (!$shell) {
    open(STDIN, "<&", $input) && open(STDOUT, ">&", $output) && open(STDERR, ">&", $errors) or exit 126;
    eval { enter_sandbox(0 + $user, pack("H*", $filter)); exec(@command) or die "$command[0]: $!\n" };
    print "the sandbox cannot start: $@";
    exit 126;
  }
  close $input;
  $shell_exit = call("pidfd_open", $shell, 0);
  syswrite($shell_input, $script);
}

sub children_of {
  my ($pid) = @_;
  opendir(my $threads, "/proc/$pid/task") or return;
  return map { split(" ", read_file("/proc/$pid/task/$_/children")) } readdir $threads;
}

sub family_of { map { ($_, family_of(children_of($_))) } @_ }

# The runtime is the second process of its namespace. Once it has exited, the result is empty.
sub runtime { grep { read_file("/proc/$_/status") =~ /^NSpid:.*\t2$/m } children_of($shell) }

sub report {
  my ($type, $payload) = @_;
  my $may_tell_exit = $type == $EXITED || $type == $EXTENSION_OUTPUT;
  my $out_of_memory = $may_tell_exit && read_file("$CGROUP/memory.events") =~ /^oom_kill [1-9]/m;
  syswrite($worker, pack("C C N/a", $type, $out_of_memory ? 1 : 0, $payload)) or die "the worker has gone\n";
}

sub peak_bytes { 0 + read_file("$CGROUP/memory.peak") }

# Sends what the pipes hold, and returns whether there was anything.
sub forward_output {
  my $total = 0;
  for my $type (keys %pipes) {
    my $count = sysread($pipes{$type}, my $bytes, $PIPE_BYTES) // next;
    $count ? report($type, $bytes) : delete $pipes{$type};
    $total += $count;
  }
  return $total;
}

# The worker ends the machine once it has read the status.
sub finish {
  my ($status) = @_;
  1 while forward_output();
  report($EXITED, pack("Q> C", peak_bytes(), $status));
  sleep while 1;
}

my %ORDERS = (
  seed => \&seed,
  clock => \&set_clock,
  limit => sub { write_file("$CGROUP/$_[0]", $_[1]) },
  hostname => sub { call("sethostname", $_[0], length $_[0]) },
  base => sub { overlay("/base", $ROOT) },
  directory => sub { mount("erofs", "/dev/$_[0]", place($_[1]), $RDONLY | $NODEV) },
  overlay => sub { overlay(mount_drive($_[0]), place($_[1])) },
  empty => sub { overlay("/run/empty", place($_[0])) },
  file => sub { bind_file(mount_drive($_[0]) . "/file", $_[1]) },
  bind => \&bind_file,
  text => sub { unlink "$ROOT$_[0]"; write_file("$ROOT$_[0]", $_[1]) },
  tmp => \&mount_tmp,
  devices => \&mount_devices,
  mask => sub { @masked = @_ },
  run => \&run,
  release => sub { close $shell_input },
  terminate => sub { kill "TERM", runtime() },
  kill => sub { kill "KILL", family_of(runtime()) },
  sync => sub { set_clock(@_); forward_output(); report($SYNCED, pack("Q>", peak_bytes())) },
);

sub receive {
  my ($count, $bytes) = ($_[0], "");
  while (length $bytes < $count) {
    sysread($worker, $bytes, $count - length $bytes, length $bytes) or die "the worker has gone\n";
  }
  return $bytes;
}

sub obey {
  my ($order, @arguments) = unpack("(N/a)*", receive(unpack("N", receive(4))));
  return if eval { $ORDERS{$order}->(@arguments); 1 };
  report($OUTPUT, "the micro-VM cannot run the function: $@");
  finish(126);
}

sub prepare {
  setpriority(0, 0, -20);
  mkdir $_ for "/run", $ROOT;
  mount("tmpfs", "run", "/run", 0);
  mkdir "/run/empty";
  mount("cgroup2", "cgroup", "/sys/fs/cgroup", 0);
  write_file("/sys/fs/cgroup/cgroup.subtree_control", "+memory +pids");
  mkdir $CGROUP;
  # A large allocation must meet the limit of the function, and not fail for the size of the machine.
  write_file("/proc/sys/vm/overcommit_memory", 1);
  open(my $ip, "|-", "/bin/ip", "-batch", "-") or die "ip: $!\n";
  print($ip pack("H*", $ENV{network})) && close($ip) or die "the network cannot be set up\n";
}

sub connect_to_worker {
  my ($inet, $stream, $tcp, $no_delay, $socket_level, $send_buffer) = (2, 1, 6, 1, 1, 7);
  my ($address, $port) = split(/:/, $ENV{worker});
  socket($worker, $inet, $stream, 0) or die "socket failed: $!\n";
  setsockopt($worker, $tcp, $no_delay, 1);
  setsockopt($worker, $socket_level, $send_buffer, 2 * $PIPE_BYTES);
  connect($worker, pack("S n C4 x8", $inet, $port, split(/\./, $address)))
    or die "the worker cannot be reached: $!\n";
}

prepare();
connect_to_worker();
while (1) {
  my $ready = "";
  vec($ready, $_, 1) = 1 for $shell_exit // (), map { fileno $_ } $worker, values %pipes;
  select($ready, undef, undef, undef) > 0 or next;
  if (defined $shell_exit && vec($ready, $shell_exit, 1)) {
    waitpid($shell, 0);
    finish($? & 127 ? 128 + ($? & 127) : $? >> 8);
  }
  forward_output();
  obey() if vec($ready, fileno $worker, 1);
}
