package io.berth.placement.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.Cell;
import io.berth.placement.FunctionMaker;
import io.berth.placement.PlacementCommands;
import io.berth.placement.Publisher;
import io.berth.placement.message.DocumentMessages.SetTenantDocument;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.storage.Sha256;
import io.berth.wire.CodeContent;
import io.berth.wire.Route;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CodeRootsTest {
    private final Cell cell = Cell.started();
    private final Publisher operator = new Publisher(cell);

    private void deploy(final String digit) {
        deploy(SandboxKind.PROCESS, digit.repeat(64));
    }

    private void deploy(final SandboxKind kind, final String code) {
        cell.function(
                new PlacementCommands.FunctionSettings(
                        "acme",
                        "f",
                        kind,
                        code,
                        Cell.MS,
                        Cell.MS,
                        0,
                        128,
                        1,
                        1,
                        0,
                        0,
                        "runtime=node"));
    }

    private Set<String> roots() {
        final Set<String> roots = new HashSet<>();
        int next = 0;
        do {
            final CodeRoots page = CodeRoots.page(cell.machine.state(), next, 1);
            page.roots().stream()
                    .filter(root -> Sha256.isDigest(root.digest()))
                    .forEach(root -> roots.add(root.tenant() + ' ' + root.digest().charAt(0)));
            next = page.next();
        } while (next > 0);
        return roots;
    }

    @Test
    void shouldNameVersionsFormerCodeAndDocumentsUntilTheFunctionIsDeleted() {
        operator.put(FunctionMaker.of("other", "synthetic").code("0".repeat(64)));
        deploy("1");
        final Guard read = operator.guard();
        operator.say(
                new ChangeFunction(
                        FunctionAction.PUBLISH,
                        Route.to(0),
                        0,
                        "acme",
                        "f",
                        "",
                        new Guard(
                                Cell.ADMIN,
                                1,
                                read.functionId(),
                                read.revision(),
                                "d".repeat(64))));
        List.of("2", "3", "4").forEach(this::deploy);

        assertEquals(Set.of("acme 1", "acme 3", "acme 4", "acme d"), roots());
        operator.delete("f");
        assertEquals(Set.of(), roots());
    }

    @Test
    void shouldNameTheStoredJarOfAnInProcessFunctionAndOfItsRollback() {
        for (final String digit : List.of("1", "2", "3")) {
            deploy(
                    SandboxKind.HANDLER,
                    CodeContent.withManifest("f.jar#F@0123456789abcdef", digit.repeat(64), false));
        }
        assertEquals(Set.of("acme 2", "acme 3"), roots());
    }

    @Test
    void shouldNameTheDocumentOfATenantWithoutFunctions() {
        operator.say(new SetTenantDocument(Cell.ADMIN, 1, "shop", "", "d".repeat(64)));

        assertEquals(
                List.of(new CodeRoots.Root("shop", "d".repeat(64))),
                CodeRoots.page(cell.machine.state(), 0, CodeRoots.ROWS).tenantDocuments());
    }
}
