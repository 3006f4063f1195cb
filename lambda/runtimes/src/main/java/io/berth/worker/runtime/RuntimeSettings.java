package io.berth.worker.runtime;

import io.berth.code.RuntimeLabels;
import io.berth.config.ProcessProperties;
import io.berth.isolation.GuestImage;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.LauncherKind;
import io.berth.isolation.MicroVmGuest;
import io.berth.manifest.FunctionRuntime;
import io.berth.wire.LabelText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a worker offers to functions in processes.
 *
 * @param hostOffers the host's own programs, as found at the start.
 * @param searched the runtimes whose settings admit installed versions.
 * @param allowsOthers whether it runs functions whose version or architecture it lacks.
 */
public record RuntimeSettings(
        Map<FunctionRuntime, Offer> hostOffers,
        Set<FunctionRuntime> searched,
        InstalledRuntimes installed,
        DefaultLayers defaultLayers,
        FunctionTrust trust,
        boolean redirectsOldSdks,
        boolean allowsOthers) {
    /** The runtimes for which a worker looks for interpreters. */
    public static final List<FunctionRuntime> INTERPRETED =
            List.of(
                    FunctionRuntime.PYTHON,
                    FunctionRuntime.NODE,
                    FunctionRuntime.JAVA,
                    FunctionRuntime.RUBY);

    /** This host's architecture, by Lambda's name if it has one. */
    public static final String ARCHITECTURE =
            System.getProperty("os.arch")
                    .replace("amd64", RuntimeLabels.X86)
                    .replace("aarch64", RuntimeLabels.ARM);

    /** The labels of versions that Lambda never had, which few functions name. */
    private static final Pattern NOT_AT_LAMBDA =
            Pattern.compile(
                    ".*(ruby3\\.[01]|nodejs\\d*[13579]\\.x|java(9|1[02345689]|2[0234678]))");

    private enum Others {
        REFUSE,
        ALLOW
    }

    /** Reads the settings, and looks for interpreters. */
    public static RuntimeSettings read(final ProcessProperties properties) {
        final Map<FunctionRuntime, Offer> offers = new EnumMap<>(FunctionRuntime.class);
        final Set<FunctionRuntime> searched = EnumSet.noneOf(FunctionRuntime.class);
        final Predicate<Path> canRun = guestPrograms(IsolationSettings.of(properties));
        for (final Map.Entry<FunctionRuntime, String> key :
                List.of(
                        Map.entry(FunctionRuntime.PYTHON, "berth.worker.runtime.python"),
                        Map.entry(FunctionRuntime.NODE, "berth.worker.runtime.node"),
                        Map.entry(FunctionRuntime.JAVA, "berth.worker.runtime.java"),
                        Map.entry(FunctionRuntime.RUBY, "berth.worker.runtime.ruby"))) {
            offers.computeIfAbsent(
                    key.getKey(),
                    runtime -> Offer.read(runtime, properties, key.getValue(), canRun));
            if (Offer.searches(properties.text(key.getValue(), Offer.AUTO))) {
                searched.add(key.getKey());
            }
        }
        if (isOn(properties, "berth.worker.runtime.provided", true)) {
            offers.put(FunctionRuntime.PROVIDED, new Offer(List.of(), Map.of()));
        }
        // An operator who has turned custom runtimes off does not expect images to run.
        if (isOn(
                        properties,
                        "berth.worker.runtime.image",
                        offers.containsKey(FunctionRuntime.PROVIDED))
                && GuestImage.canRunWith(IsolationSettings.of(properties).kind())) {
            offers.put(FunctionRuntime.IMAGE, new Offer(List.of(), Map.of()));
        }
        return new RuntimeSettings(
                offers,
                searched,
                InstalledRuntimes.read(properties),
                DefaultLayers.read(properties),
                FunctionTrust.read(properties),
                OldSdks.areRedirected(properties),
                properties.choice("berth.worker.other.runtimes", Others.class, Others.REFUSE)
                        == Others.ALLOW);
    }

    private static boolean isOn(
            final ProcessProperties properties, final String key, final boolean byDefault) {
        final String value = properties.text(key, byDefault ? Offer.AUTO : Offer.OFF);
        if (!value.equalsIgnoreCase(Offer.AUTO) && !value.equalsIgnoreCase(Offer.OFF)) {
            throw ProcessProperties.bad(key, value, "auto or off");
        }
        return value.equalsIgnoreCase(Offer.AUTO);
    }

    /** Returns the runtimes that the worker can run now. {@code PROVIDED} has no programs. */
    public Map<FunctionRuntime, Offer> offers() {
        final Map<FunctionRuntime, Offer> offers = new EnumMap<>(FunctionRuntime.class);
        for (final FunctionRuntime runtime : FunctionRuntime.values()) {
            offers.computeIfAbsent(runtime, this::offer);
        }
        return offers;
    }

    /** Returns the present programs of one runtime, or null if the worker cannot run it. */
    Offer offer(final FunctionRuntime runtime) {
        return Offer.merge(
                runtime,
                hostOffers.get(runtime),
                searched.contains(runtime) ? installed.find(runtime) : Map.of());
    }

    /**
     * Adds the automatic labels to the operator's, as far as a worker's limit allows.
     *
     * @param warnings receives a warning for each label whose absence keeps functions away.
     * @return the lists to register with, each shorter than the one before, for a cluster that has
     *     no room for all labels. The operator's labels alone are not among them.
     */
    public List<String> labelsToTry(final String own, final Consumer<String> warnings) {
        final Map<FunctionRuntime, Offer> offers = offers();
        // The labels that most functions need come first, and are the last to be given up.
        final List<String> basic = new ArrayList<>();
        final List<String> further = new ArrayList<>();
        if (!offers.isEmpty()) {
            further.add(RuntimeLabels.LEVEL);
        }
        for (final FunctionRuntime runtime : offers.keySet()) {
            switch (runtime) {
                case IMAGE -> further.add(RuntimeLabels.ofImages(ARCHITECTURE));
                case RUBY -> further.add(runtime.label());
                default -> basic.add(runtime.label());
            }
        }
        final Consumer<String> warn =
                label ->
                        warnings.accept(
                                "berth.worker.labels has reached the limit: cannot add %s, so functions %s do not run here"
                                        .formatted(
                                                label,
                                                label.equals(RuntimeLabels.LEVEL)
                                                        ? "with layers"
                                                        : "of that runtime"));
        final String few = add(own, basic, warn);
        final String more = add(few, further, warn);
        return Stream.of(add(more, preferredLabels(offers), label -> {}), more, few)
                .distinct()
                .filter(labels -> !labels.equals(own))
                .toList();
    }

    /**
     * Returns the architecture, the installed versions, then a version of each runtime in turn,
     * Lambda's first.
     */
    private List<String> preferredLabels(final Map<FunctionRuntime, Offer> offers) {
        final List<String> labels = new ArrayList<>();
        if (!offers.isEmpty()) {
            labels.add(RuntimeLabels.ofArchitecture(ARCHITECTURE));
        }
        // The operator has asked for these, whereas the others just happen to be on the host.
        offers.forEach(
                (runtime, offer) ->
                        offer.installed()
                                .keySet()
                                .forEach(version -> labels.add(runtime.label(version))));
        for (int rank = 0; rank < LabelText.MAX_LABELS; rank++) {
            for (final Map.Entry<FunctionRuntime, Offer> offer : offers.entrySet()) {
                offer.getValue().versions().keySet().stream()
                        .skip(rank)
                        .findFirst()
                        .map(version -> offer.getKey().label(version))
                        .ifPresent(labels::add);
            }
        }
        labels.sort(Comparator.comparing(NOT_AT_LAMBDA.asMatchPredicate()::test));
        return labels;
    }

    private static String add(
            final String labels, final List<String> wanted, final Consumer<String> leftOut) {
        String all = labels;
        for (final String label : wanted) {
            if (List.of(all.split(",")).contains(label)) {
                continue;
            }
            final String more = all.isEmpty() ? label : all + "," + label;
            if (LabelText.isValid(more)) {
                all = more;
            } else {
                leftOut.accept(label);
            }
        }
        return all;
    }

    /** Selects the host's interpreters that a sandbox can run. A micro-VM has its own /usr. */
    private static Predicate<Path> guestPrograms(final IsolationSettings isolation) {
        if (isolation.kind() != LauncherKind.MICROVM) {
            return program -> true;
        }
        try {
            final MicroVmGuest guest = MicroVmGuest.in(isolation.microVm().guest());
            return program -> canRun(guest, program);
        } catch (final IOException notBuilt) {
            return program -> true; // The test sandbox reports the missing guest.
        }
    }

    private static boolean canRun(final MicroVmGuest guest, final Path program) {
        try {
            return guest.canRun(program.toRealPath());
        } catch (final IOException removed) {
            return false;
        }
    }
}
