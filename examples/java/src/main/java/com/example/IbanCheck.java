package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.util.Locale;

/** Says whether the check digits of an IBAN are right. Takes plain text or a JSON string. */
public final class IbanCheck implements FunctionHandler {
    @Override
    public byte[] handle(final byte[] payload, final InvocationContext context) {
        final String iban =
                new String(payload, UTF_8).replaceAll("[\\s\"]", "").toUpperCase(Locale.ROOT);
        final boolean isValid = iban.matches("[A-Z]{2}\\d{2}[A-Z\\d]{11,30}") && rest(iban) == 1;
        return ("{\"valid\":" + isValid + "}").getBytes(UTF_8);
    }

    /** Modulo 97, with the first four characters last, and A to Z as 10 to 35. */
    private static int rest(final String iban) {
        return (iban.substring(4) + iban.substring(0, 4))
                .chars()
                .map(Character::getNumericValue)
                .reduce(0, (rest, value) -> (rest * (value < 10 ? 10 : 100) + value) % 97);
    }
}
