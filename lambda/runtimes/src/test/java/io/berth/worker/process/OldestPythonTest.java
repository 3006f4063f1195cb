package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks with any newer Python that the worker's Python sources avoid what 3.8 lacks. */
class OldestPythonTest {
    /** The parser's feature_version covers new statements, but not the other three cases. */
    private static final String CHECK =
            """
            import ast, pathlib, sys

            NEW_METHODS = {"removeprefix", "removesuffix", "bit_count", "add_note"}

            def is_too_new(node, source):
                if isinstance(node, ast.For) and isinstance(node.iter, ast.Tuple):
                    is_starred = any(isinstance(each, ast.Starred) for each in node.iter.elts)
                    return is_starred and ast.get_source_segment(source, node.iter)[0] != "("
                if isinstance(node, ast.Attribute):
                    return node.attr in NEW_METHODS
                # Python evaluates an unquoted list[str] or str | None.
                hint = getattr(node, "annotation", None) or getattr(node, "returns", None)
                return isinstance(hint, (ast.Subscript, ast.BinOp))

            files = sorted(pathlib.Path(sys.argv[1]).rglob("*.py"))
            assert files
            for file in files:
                source = file.read_text("utf-8")
                try:
                    nodes = ast.walk(ast.parse(source, feature_version=(3, 8)))
                    lines = [node.lineno for node in nodes if is_too_new(node, source)]
                except SyntaxError as problem:
                    lines = [problem.lineno]
                for line in sorted(lines):
                    print(f"{file.name}:{line}")
            """;

    @Test
    void shouldFindNothingNewerInTheSources() throws IOException {
        assertEquals(List.of(), tooNewIn(Path.of("src/main/resources")));
    }

    @Test
    void shouldFindEachKindOfNewerCode(@TempDir final Path directory) throws IOException {
        Files.writeString(directory.resolve("a.py"), "match x:\n    case 1: pass");
        Files.writeString(directory.resolve("b.py"), "for x in a, *b: pass");
        Files.writeString(directory.resolve("c.py"), "x.removeprefix('a')");
        Files.writeString(directory.resolve("d.py"), "def f(x: str | None): pass");
        Files.writeString(directory.resolve("e.py"), "x: 'list[str]'\ny: list[str]");

        assertEquals(
                List.of("a.py", "b.py", "c.py", "d.py", "e.py"),
                tooNewIn(directory).stream().map(place -> place.split(":")[0]).toList());
    }

    private static List<String> tooNewIn(final Path directory) throws IOException {
        Program.require("python3");
        return Program.of("python3 -IS -c", CHECK, directory)
                .mergingStreams()
                .ok()
                .lines()
                .toList();
    }
}
