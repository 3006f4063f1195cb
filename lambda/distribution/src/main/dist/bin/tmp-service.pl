#!/usr/bin/perl
# Creates empty ext4 file systems for the /tmp of sandboxes, which only root can do. The argument is the worker's user.
#
# A request is a size in MB. The response is "ok" with the descriptor of a mount that is attached nowhere, or else a reason.
# The worker attaches the mount in its own namespace (TmpService.java), so root never uses a path or an image that the
# worker controls. Images have no name, and the kernel frees each with its mount. This is Perl because every Debian has it.
use strict;
use warnings;
use Fcntl qw(O_DIRECTORY O_RDWR);
use List::Util qw(max min);
use POSIX qw(uname);
use Socket;

my $DIRECTORY = '/var/lib/berth-tmp';
my ($DEFAULT_MB, $MAX_MB) = (512, 10240);

my $SENDMSG = { x86_64 => 46, aarch64 => 211 }->{ (uname)[4] } or die "sandboxes need x86-64 or arm64\n";
my ($FSOPEN, $FSCONFIG, $FSMOUNT) = (430, 431, 432);
my ($SET_FLAG, $SET_STRING, $CREATE, $NOSUID, $NODEV) = (0, 1, 6, 2, 4);
my ($LOOP_GET_FREE, $LOOP_CONFIGURE, $AUTOCLEAR) = (0x4C82, 0x4C0A, 4);
my ($SEEK_DATA, $SEEK_HOLE, $O_TMPFILE) = (3, 4, 0x400000 | O_DIRECTORY);

my $user = shift;
my ($uid, $gid) = (getpwnam $user)[2, 3] or die "the user $user does not exist\n";
$> == 0 or die "only root can create file systems: run this as root\n";

sub call {
    my ($name, $number, @arguments) = @_;
    my $result = syscall($number, @arguments);
    return $result >= 0 ? $result : die "$name failed: $!\n";
}

sub unnamed_file {
    my ($directory, $bytes) = @_;
    my $file;
    sysopen($file, $directory, $O_TMPFILE | O_RDWR, 0600) && truncate($file, $bytes) or die "cannot write to $directory: $!\n";
    return $file;
}

# Returns the length of an empty image, and its data by offset. Overhead and options are those of TmpImages.java.
sub format_image {
    my ($mb) = @_;
    my $bytes = ($mb + int($mb / 62) + int(max(min(16, $mb / 45), $mb / 250)) + 2) << 20;
    # In memory, mke2fs does not wait for a disk.
    my $file = unnamed_file('/dev/shm', $bytes);
    system(
        qw(mke2fs -q -F -t ext4 -b 4096 -I 256 -i 16384 -m 0 -e continue),
        '-O', '^has_journal,^resize_inode,sparse_super2',
        '-E', 'lazy_itable_init=1,num_backup_sb=0',
        "/proc/$$/fd/" . fileno $file
    ) == 0 or die "mke2fs failed: is the package e2fsprogs installed?\n";
    my ($end, %data) = (0);
    while (my $start = sysseek($file, $end, $SEEK_DATA)) {
        $end = sysseek($file, $start, $SEEK_HOLE);
        sysseek($file, $start, 0) && sysread($file, $data{$start}, $end - $start) or die "cannot read an image: $!\n";
    }
    return ($bytes, %data);
}

sub write_image {
    my ($bytes, %data) = @_;
    my $file = unnamed_file($DIRECTORY, $bytes);
    while (my ($start, $data) = each %data) {
        sysseek($file, $start, 0) && (syswrite($file, $data) // 0) == length $data or die "cannot write to $DIRECTORY: $!\n";
    }
    return $file;
}

# Returns the path of a loop device for the image, and a handle that keeps the device until it is mounted.
sub attach {
    my ($image) = @_;
    open(my $control, '+<', '/dev/loop-control') or die "cannot open /dev/loop-control: $!\n";
    my $settings = pack('L x56 L x240', fileno $image, $AUTOCLEAR);
    while (1) {
        my $path = sprintf('/dev/loop%d', ioctl($control, $LOOP_GET_FREE, 0) // die "no loop device is free: $!\n");
        my $device;
        return ($path, $device) if open($device, '+<', $path) && ioctl($device, $LOOP_CONFIGURE, $settings);
        # Another process may have taken the device, or may still be releasing it.
        $!{EBUSY} || $!{ENXIO} or die "cannot set up $path: $!\n";
        select(undef, undef, undef, 0.001);
    }
}

sub mount_image {
    my ($path, $device) = attach(@_);
    my $context = call('fsopen', $FSOPEN, 'ext4', 0);
    call('fsconfig', $FSCONFIG, $context, $SET_STRING, 'source', $path, 0);
    call('fsconfig', $FSCONFIG, $context, $SET_FLAG, $_, 0, 0) for qw(nobarrier discard noinit_itable);
    call('fsconfig', $FSCONFIG, $context, $CREATE, 0, 0, 0);
    my $mount = call('fsmount', $FSMOUNT, $context, 0, $NOSUID | $NODEV);
    my $root = "/proc/self/fd/$mount";
    rmdir("$root/lost+found") && chmod(01777, $root) && chown($uid, $gid, $root) or die "cannot prepare $path: $!\n";
    return $mount;
}

sub send_descriptor {
    my ($client, $descriptor) = @_;
    my $text = 'ok';
    my $vector = pack('P Q', $text, length $text);
    my $rights = pack('Q i i i x4', 20, SOL_SOCKET, SCM_RIGHTS, $descriptor);
    call('sendmsg', $SENDMSG, fileno $client, pack('x16 P Q P Q x8', $vector, 1, $rights, length $rights), 0);
}

sub listen_for_worker {
    mkdir($DIRECTORY) && chmod(0755, $DIRECTORY);
    my ($mode, $owner) = (stat $DIRECTORY)[2, 4] or die "cannot create $DIRECTORY: $!\n";
    $owner == 0 && !($mode & 022) or die "only root may be able to write to $DIRECTORY: change its owner or mode\n";
    my ($path, $server) = ("$DIRECTORY/socket");
    unlink $path;
    socket($server, AF_UNIX, SOCK_SEQPACKET, 0) && bind($server, pack_sockaddr_un($path))
        && listen($server, SOMAXCONN) && chown($uid, $gid, $path) or die "cannot listen at $path: $!\n";
    return $server;
}

umask 077;
$ENV{PATH} = '/usr/sbin:/usr/bin:/sbin:/bin';
my @default_image = format_image($DEFAULT_MB);
my $server = listen_for_worker();
if ($ENV{NOTIFY_SOCKET} && socket(my $systemd, AF_UNIX, SOCK_DGRAM, 0)) {
    send($systemd, 'READY=1', 0, pack_sockaddr_un($ENV{NOTIFY_SOCKET} =~ s/^@/\0/r));
}

$SIG{CHLD} = 'IGNORE';
while (1) {
    accept(my $client, $server) or sleep(1), next;
    next if fork // 1;
    $SIG{CHLD} = 'DEFAULT';
    alarm 30;
    eval {
        sysread($client, my $mb, 16);
        $mb =~ /\A[1-9][0-9]*\z/ && $mb <= $MAX_MB or die "the size must be 1 to $MAX_MB MB\n";
        send_descriptor($client, mount_image(write_image($mb == $DEFAULT_MB ? @default_image : format_image($mb))));
    } or syswrite($client, $@);
    POSIX::_exit(0);
}
