package io.berth.wire;

/**
 * Where the calls of an alias go.
 *
 * @param version a published version, or 0 for the function itself.
 * @param secondVersion another published version that gets a share; 0: none.
 * @param secondWeight that share in millionths.
 */
public record Route(int version, int secondVersion, int secondWeight) {
    /** The weight of all calls. */
    public static final int ALL = 1_000_000;

    /** All calls to one version. */
    public static Route to(final int version) {
        return new Route(version, 0, 0);
    }

    /** Whether calls go to one version, or are shared between two published ones. */
    public boolean isValid() {
        return secondVersion == 0
                ? version >= 0 && secondWeight == 0
                : version > 0
                        && secondVersion > 0
                        && secondVersion != version
                        && secondWeight >= 0
                        && secondWeight <= ALL;
    }

    /** Whether it names this published version. */
    public boolean names(final int number) {
        return number > 0 && (version == number || secondVersion == number);
    }

    /** How many of so many sandboxes are for this published version. */
    public int share(final int number, final int sandboxes) {
        final int second = (int) (((long) sandboxes * secondWeight + ALL / 2) / ALL);
        if (number == version) {
            return sandboxes - second;
        }
        return number == secondVersion ? second : 0;
    }
}
