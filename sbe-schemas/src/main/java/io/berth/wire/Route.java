package io.berth.wire;

/**
 * The versions to which an alias routes its calls.
 *
 * @param version a published version, or 0 for {@code $LATEST}.
 * @param secondVersion another published version that gets a share of the calls, or 0 if none.
 * @param secondWeight that share in millionths.
 */
public record Route(int version, int secondVersion, int secondWeight) {
    /** The weight that stands for 100 % of the calls. */
    public static final int ALL = 1_000_000;

    /** Returns a route that sends all calls to one version. */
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

    /** Whether the route refers to this published version. */
    public boolean names(final int number) {
        return number > 0 && (version == number || secondVersion == number);
    }

    /** Returns this published version's share of the sandboxes, according to the weights. */
    public int share(final int number, final int sandboxes) {
        final int second = (int) (((long) sandboxes * secondWeight + ALL / 2) / ALL);
        if (number == version) {
            return sandboxes - second;
        }
        return number == secondVersion ? second : 0;
    }
}
