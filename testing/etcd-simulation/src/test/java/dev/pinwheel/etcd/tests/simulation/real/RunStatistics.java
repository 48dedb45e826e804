package dev.pinwheel.etcd.tests.simulation.real;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the calls, faults and skipped checks of all runs on one etcd version. Thread-safe. */
final class RunStatistics {
    private final Map<String, Map<String, Long>> groups = new TreeMap<>();

    void add(String group, Object name) {
        add(group, name, 1);
    }

    synchronized void add(String group, Object name, long count) {
        groups.computeIfAbsent(group, _ -> new TreeMap<>()).merge(name.toString(), count, Long::sum);
    }

    @Override
    public synchronized String toString() {
        return groups.entrySet().stream()
                .map(group -> "\n  " + group.getKey() + ": "
                        + group.getValue().values().stream().reduce(0L, Long::sum) + " " + group.getValue())
                .collect(Collectors.joining());
    }
}
