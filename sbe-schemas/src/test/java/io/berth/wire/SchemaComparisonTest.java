package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case replaces one piece of a small schema, whose comments mark places for additions. */
class SchemaComparisonTest {
    private static final String RELEASED =
            """
            <messageSchema id="7" version="2" byteOrder="littleEndian">
              <types>
                <composite name="Pair"><type name="low" primitiveType="int32"/><!--pair--></composite>
                <enum name="Kind" encodingType="uint8"><validValue name="A">1</validValue><!--enum--></enum>
                <set name="Flags" encodingType="uint16"><choice name="x">0</choice><!--set--></set>
                <!--types-->
              </types>
              <message name="Call" id="1" description="old">
                <!--first--><field name="token" type="int64"/><!--root-->
                <group name="items"><field name="slot" type="int32"/><!--group--></group>
                <data name="text" type="Text"/><!--last-->
              </message>
              <!--messages-->
            </messageSchema>
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    <!--root-->     | <field name="load" sinceVersion="3"/>
                    <!--root-->     | <field name="a" sinceVersion="3"/><field name="b" sinceVersion="4"/>
                    <!--group-->    | <field name="load" sinceVersion="3"/>
                    <!--last-->     | <data name="more" sinceVersion="3"/>
                    <!--messages--> | <message name="Load" id="2" sinceVersion="3"/>
                    <!--enum-->     | <validValue name="B">2</validValue>
                    <!--set-->      | <choice name="y">1</choice>
                    <!--types-->    | <type name="Share" primitiveType="uint16"/>
                    "old"           | "new"
                    """)
    void shouldAcceptACompatibleChange(final String piece, final String replacement) {
        assertEquals(List.of(), changesWith(piece, replacement));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    <!--root-->     | <field name="load"/>                           | at least 3
                    <!--root-->     | <field name="load" sinceVersion="2"/>          | at least 3
                    <!--root-->     | <field name="load" sinceVersion="5"/>          | above the schema's
                    <!--root-->     | <field name="a" sinceVersion="4"/><field name="b" sinceVersion="3"/> | at least 4
                    <!--group-->    | <field name="load" sinceVersion="2"/>          | Call.items.load is new
                    <!--first-->    | <field name="load" sinceVersion="3"/>          | Call.token has changed
                    <!--last-->     | <field name="load" sinceVersion="3"/>          | field after a group
                    <!--last-->     | <data name="more" sinceVersion="2"/>           | Call.more is new
                    <!--root-->     | <group name="more" sinceVersion="3"/>          | other groups
                    <data name="text" type="Text"/>    | <!---->                     | other groups
                    <field name="token" type="int64"/> | <!---->                     | Call.token has changed
                    type="int64"    | type="int32"                                   | Call.token has changed
                    name="slot"     | name="place"                                   | Call.items.slot has changed
                    type="Text"     | type="LongText"                                | Call.text has changed
                    name="items"    | name="items" dimensionType="wide"              | Call.items has changed
                    id="1"          | id="3"                                         | Call has changed
                    name="Call"     | name="Invoke"                                  | Call is gone
                    <!--messages--> | <message name="Load" id="2" sinceVersion="2"/> | at least 3
                    <!--messages--> | <message name="Load" id="1" sinceVersion="3"/> | 1 is used twice
                    >1<             | >2<                                            | Kind.A has changed
                    <!--enum-->     | <validValue name="B">1</validValue>            | 1 is used twice
                    <!--set-->      | <choice name="y">0</choice>                    | 0 is used twice
                    "uint8"         | "uint16"                                       | Kind has changed
                    name="Flags"    | name="Options"                                 | Flags is gone
                    <!--pair-->     | <type name="high" sinceVersion="3"/>           | Pair has changed
                    id="7"          | id="8"                                         | id has changed
                    littleEndian    | bigEndian                                      | byteOrder has changed
                    version="4"     | version="1"                                    | version has gone down
                    """)
    void shouldRejectAnyOtherChange(
            final String piece, final String replacement, final String complaint) {
        final List<String> changes = changesWith(piece, replacement);
        assertTrue(changes.stream().anyMatch(line -> line.contains(complaint)), changes::toString);
    }

    private static List<String> changesWith(final String piece, final String replacement) {
        final String next = RELEASED.replace("version=\"2\"", "version=\"4\"");
        assertTrue(next.contains(piece), piece);
        return SchemaComparison.incompatibleChanges(RELEASED, next.replace(piece, replacement));
    }
}
