package io.berth.front.http;

/** Decides who is let in. It refuses with a {@link LambdaError}. Asked from any thread. */
public interface Gate {
    /** Looks at the head of every request, before memory is spent on its body. */
    void admit(Request request);

    /** Says whose a whole request is. */
    Caller identify(Request request);
}
