package io.berth.worker.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Ruby, with Berth's bootstrap. */
final class RubyRuntime implements ManagedRuntime {
    private static final String VERSIONED = "ruby\\d\\.\\d+";
    private static final String PROBE =
            """
            abort "Ruby 2.7 or newer is needed" if (RUBY_VERSION.split(".").map(&:to_i) <=> [2, 7]) < 0
            [RUBY_VERSION[/\\d+\\.\\d+/], File.realpath(RbConfig.ruby)].each { |line| puts "berth: #{line}" }
            """;

    @Override
    public List<String> names() {
        return List.of("ruby");
    }

    @Override
    public List<Path> discover() {
        final List<Path> found = new ArrayList<>(HostPrograms.matchingOnPath(VERSIONED));
        found.addAll(
                HostPrograms.installedIn(
                        "ruby",
                        HostPrograms.under("RBENV_ROOT", ".rbenv", "versions"),
                        HostPrograms.under("ASDF_DATA_DIR", ".asdf", "installs/ruby")));
        return found;
    }

    @Override
    public String readVersion(final Path realProgram) {
        final String name = realProgram.getFileName().toString();
        final String home = realProgram.getParent().toString();
        final String versioned = ".*/(\\d\\.\\d+)\\.\\d+/bin";
        if (name.matches(VERSIONED)) {
            return name;
        }
        return home.matches(versioned) ? home.replaceFirst(versioned, "$1") : "";
    }

    @Override
    public Interpreter probe(final Path program) throws IOException {
        final List<String> said =
                HostPrograms.ask(
                        Interpreter.MARK,
                        program.toString(),
                        "--disable-gems",
                        "-rrbconfig",
                        "-e",
                        PROBE);
        final Path real = Path.of(said.get(1));
        final Path bin = real.getParent();
        return new Interpreter(
                real,
                said.get(0),
                List.of(
                        bin,
                        bin.resolveSibling("lib"),
                        bin.resolveSibling("lib64"),
                        bin.resolveSibling("ssl"),
                        bin.resolveSibling("share/rubygems")));
    }

    @Override
    public void writeBootstrap(final Interpreter interpreter, final Path directory)
            throws IOException {
        Bootstraps.copyListed("ruby", directory);
    }

    @Override
    public List<String> command(final SandboxDraft site, final Interpreter interpreter) {
        final List<String> versions = site.versions(interpreter);
        final List<String> gems = versions.stream().map(one -> "ruby/gems/" + one + ".0").toList();
        site.searchPath(
                "RUBYLIB",
                List.of(
                        List.of(site.taskRoot),
                        site.inLayers(List.of("ruby/lib")),
                        site.inDefaultLayer(List.of("ruby/lib"))));
        site.searchPath(
                "GEM_PATH",
                List.of(
                        versions.stream()
                                .map(one -> site.taskRoot + "/vendor/bundle/ruby/" + one + ".0")
                                .toList(),
                        site.inLayers(gems),
                        site.inDefaultLayer(gems),
                        // A final colon adds the gems that are installed with Ruby.
                        List.of("")));
        site.environment.putIfAbsent("GEM_HOME", site.runtimeRoot);
        return List.of(interpreter.program().toString(), site.runtimeRoot + "/bootstrap.rb");
    }
}
