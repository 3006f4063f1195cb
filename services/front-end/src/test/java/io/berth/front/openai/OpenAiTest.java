package io.berth.front.openai;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.berth.front.http.PassRecord;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenAiTest {
    private final Conversations conversations = new Conversations();

    /** Takes single quotes for double ones. */
    private static byte[] json(final String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    /** The roles after the system prompt alternate between the user and the assistant. */
    private static RequestFields chat(final String... turns) {
        final StringBuilder body =
                new StringBuilder("{'messages':[{'role':'system','content':'Be brief.'}");
        for (int i = 0; i < turns.length; i++) {
            body.append(
                    ",{'content':'%s','role':'%s'}"
                            .formatted(turns[i], i % 2 == 0 ? "user" : "assistant"));
        }
        return RequestFields.of(json(body + "],'model':'alpha'}"));
    }

    private long keyOf(final RequestFields request) {
        final long key = conversations.begin(request);
        conversations.end(key);
        return key;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
        {'model':'alpha'} | alpha
        { 'stream' : true , 'model' : 'org\\/m\\u00fc:q4' } | org/m\u00fc:q4
        {'tools':[{'model':'inner'}],'x':'\\'model\\':\\'text\\' \\\\','model':'outer'} | outer
        {'model':'first','model':'last'} | last
        {'input':[1,2,[3]],'model':'tokens'} | tokens
        {'mod\\u0065l':'escaped'} | escaped
        {'metadata':{'model':'inner'}} |
        {'model':7} |
        [{'model':'alpha'}] |
        {'messages':[{'role':'user','content':'cut |
        """)
    void shouldFindOnlyTheRequestsOwnModel(final String body, final String model) {
        assertEquals(model, RequestFields.of(json(body)).model());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
        {'messages':[TURNS],'model':'last','stream':true} | last
        {'model':'first','messages':[TURNS]} | first
        {'model':'first','messages':[TURNS],'model':'last'} | last
        {'model':'first','messages':[TURNS,{'model':'inner'}]} | first
        {'model':'first','messages':[TURNS],'a\\'model':'name','user':'model'} | first
        {'messages':[TURNS],'model':'outer','metadata':{'model':'inner'}} | outer
        {'messages':[TURNS],'model':'early','tools':[TURNS]} | early
        {'messages':[TURNS], 'model' : 'spaced'} | spaced
        {'messages':[TURNS],'metadata':{'model':'inner'}} |
        """)
    void shouldFindTheModelOfALongConversation(final String body, final String model) {
        final String turn = "{'role':'user'},{'role':'assistant','content':'\\'model\\':'}";
        final String turns = String.join(",", Collections.nCopies(500, turn));

        assertEquals(model, RequestFields.of(json(body.replace("TURNS", turns))).model());
    }

    @Test
    void shouldKeepAKeyWhetherOrNotItsSharedMessagesAreSkipped() {
        for (int i = 0; i < 10; i++) {
            conversations.begin(chat("Example", "Answer", "Question " + i));
        }
        final long key = keyOf(chat("Example", "Answer", "Mine"));
        for (int i = 0; i < 10; i++) {
            conversations.begin(chat("Example", "Answer", "A question that is sampled many times"));
        }

        assertEquals(key, keyOf(chat("Example", "Answer", "Mine", "Reply", "More")));
    }

    @Test
    void shouldFindTheModelOfAForm() {
        assertEquals(
                "whisper",
                RequestFields.modelOfForm(
                        json(
                                "--b\r\nContent-Disposition: form-data; name='model'\r\n\r\nwhisper\r\n--b--")));
    }

    @Test
    void shouldGiveAllTurnsOfAConversationOneKeyOfItsOwn() {
        assertEquals(keyOf(chat("Why?")), keyOf(chat("Why?", "Because.", "Really?")));
        assertNotEquals(keyOf(chat("Why?")), keyOf(chat("How?")));
        assertEquals(
                List.of(false, true),
                List.of(
                        chat("Why?").isFollowUp(),
                        chat("Why?", "Because.", "Really?").isFollowUp()));
    }

    @Test
    void shouldLookPastExamplesThatManyConversationsShare() {
        final Set<Long> keys = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            keys.add(conversations.begin(chat("Example", "Answer", "Question " + i)));
        }

        assertEquals(18, keys.size(), "only two requests get each shared prefix");
        assertEquals(
                keyOf(chat("Example", "Answer", "New")),
                keyOf(chat("Example", "Answer", "New", "Reply", "More")));
    }

    @Test
    void shouldGiveIdenticalRequestsNoKeyOnceTheyPileUp() {
        conversations.begin(chat("Hi"));
        conversations.begin(chat("Hi"));

        assertEquals(0, conversations.begin(chat("Hi")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
        {'choices':[TEXT],'usage':{'prompt_tokens':9,'completion_tokens':4,'prompt_tokens_details':{'cached_tokens':5}}} | 9 5 4
        {'usage': {'prompt_tokens': 9, 'total_tokens': 9}, 'data': [TEXT]} | 9 0 0
        data: TEXT data: {'response':{'usage':{'input_tokens':9,'output_tokens':4}}} | 9 0 4
        data: TEXT data: {'timings':{'cache_n':5,'prompt_n':4,'predicted_n':4}} data: [DONE] | 9 5 4
        {'choices':[TEXT, '\\'prompt_tokens\\':9']} |
        """)
    void shouldReadTheTokensHoweverTheResponseIsSplit(final String body, final String expected) {
        final byte[] bytes = json(body.replace("TEXT", "x".repeat(20_000)));
        for (final int size : new int[] {1, 7, 600, 2_048, 2_049, 5_000, bytes.length}) {
            final TokenCounter counter = new TokenCounter();
            for (int at = 0; at < bytes.length; at += size) {
                counter.add(Unpooled.wrappedBuffer(bytes, at, Math.min(size, bytes.length - at)));
            }
            final PassRecord.Tokens tokens = counter.count();
            assertEquals(
                    expected,
                    tokens == null
                            ? null
                            : tokens.prompt() + " " + tokens.cached() + " " + tokens.completion(),
                    "parts of " + size);
        }
    }
}
