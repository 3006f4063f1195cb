package io.berth.ops.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class AdminSessionTest {
    @Test
    void shouldSuggestATenantOnlyWhereAnUnknownNameBeginsWithOne() {
        assertEquals(
                "no function default/shop/a/b; did you mean 'a/b --tenant shop'?",
                AdminSession.noFunction("default", "shop/a/b"));
        assertEquals("no function shop/a", AdminSession.noFunction("shop", "a"));
        assertEquals("no function shop//a", AdminSession.noFunction("shop", "/a"));
        assertEquals("no function shop/a/", AdminSession.noFunction("shop", "a/"));
    }
}
