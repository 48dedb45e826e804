package dev.pinwheel.etcd.tests.simulation.search;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;

/**
 * The arguments of {@code bin/simulate}.
 *
 * @param histories the number of random scripts to run, or empty to run both scripts and sweep cases until time is up
 */
record SearchOptions(
        Duration time,
        long firstSeed,
        OptionalLong histories,
        int threads,
        SearchFilter filter,
        boolean stopsAtViolation) {

    private static final long DEFAULT_MINUTES = 30;
    private static final Set<String> WITH_VALUE =
            Set.of("--seconds", "--histories", "--seed", "--threads", "--usages", "--days");

    static SearchOptions parse(String... arguments) {
        Map<String, String> values = new HashMap<>();
        List<Long> numbers = new ArrayList<>();
        boolean stops = false;
        for (Queue<String> rest = new ArrayDeque<>(List.of(arguments)); !rest.isEmpty(); ) {
            String argument = rest.remove();
            if (argument.equals("--stop")) {
                stops = true;
            } else if (WITH_VALUE.contains(argument) && !rest.isEmpty()) {
                values.put(argument, rest.remove());
            } else if (argument.matches("-?[0-9]+") && numbers.size() < 2) {
                numbers.add(Long.parseLong(argument));
            } else {
                throw new IllegalArgumentException(argument + " is not an option, or is missing its value; see --help");
            }
        }
        long minutes = numbers.isEmpty() ? DEFAULT_MINUTES : numbers.get(0);
        long firstSeed = numbers.size() < 2 ? Instant.now().toEpochMilli() : numbers.get(1);
        return new SearchOptions(
                Duration.ofSeconds(count(values, "--seconds").orElse(minutes * 60)),
                values.containsKey("--seed") ? Long.parseLong(values.get("--seed")) : firstSeed,
                count(values, "--histories"),
                (int) count(values, "--threads").orElse(Runtime.getRuntime().availableProcessors()),
                SearchFilter.parse(
                        values.getOrDefault("--usages", SearchFilter.EVERYTHING.workloadPattern()),
                        values.getOrDefault("--days", "")),
                stops);
    }

    private static OptionalLong count(Map<String, String> values, String option) {
        String value = values.get(option);
        if (value != null && !value.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException(option + " is " + value + "; give a positive number");
        }
        return value == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(value));
    }
}
