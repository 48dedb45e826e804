package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.world.Day;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of the API and the kind of day to which a search is limited.
 *
 * @param usagePattern a regular expression for the names of usages
 * @param days what each random history has; empty if its seed decides
 */
record Focus(String usagePattern, Set<Day> days) {

    static final Focus EVERYTHING = new Focus(".*");

    Focus {
        if (matching(usagePattern).isEmpty()) {
            throw new IllegalArgumentException("no usage matches " + usagePattern + "; there are " + Usage.all());
        }
    }

    Focus(String usagePattern) {
        this(usagePattern, Set.of());
    }

    /** Takes the names of the days with commas between them. */
    static Focus parse(String usagePattern, String days) {
        return new Focus(
                usagePattern,
                Stream.of(days.split(",", -1))
                        .filter(name -> !name.isEmpty())
                        .map(Focus::day)
                        .collect(Collectors.toSet()));
    }

    /** Reads the options that {@link #options} writes. */
    static Focus ofProperties() {
        return parse(
                System.getProperty("simulation.usages", EVERYTHING.usagePattern),
                System.getProperty("simulation.days", ""));
    }

    List<Usage> usages() {
        return matching(usagePattern);
    }

    /** Unless the search is limited to some usages, the seeds take the features in turn. */
    List<Usage> usagesOf(long seed) {
        return usagePattern.equals(EVERYTHING.usagePattern) ? Feature.usagesOf(seed) : usages();
    }

    Set<Day> daysOf(long seed) {
        return days.isEmpty() ? Day.random(seed) : days;
    }

    /** Does the same, but a seed chooses no slow day, because the judge demands no success on those. */
    Set<Day> quickDaysOf(long seed) {
        return daysOf(seed).stream()
                .filter(day -> days.contains(day) || !day.isSlow())
                .collect(Collectors.toSet());
    }

    /** Returns the options with which a test draws the same scripts, each after a space. */
    String options() {
        String names = days.stream().sorted().map(Day::name).collect(Collectors.joining(","));
        return (usagePattern.equals(EVERYTHING.usagePattern) ? "" : " -Dsimulation.usages='" + usagePattern + "'")
                + (days.isEmpty() ? "" : " -Dsimulation.days=" + names);
    }

    private static Day day(String name) {
        return Stream.of(Day.values())
                .filter(day -> day.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException(name + " is no day; there are " + List.of(Day.values())));
    }

    private static List<Usage> matching(String pattern) {
        return Usage.all().stream()
                .filter(usage -> usage.name().matches(pattern))
                .toList();
    }
}
