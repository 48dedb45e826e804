package dev.pinwheel.etcd.tests.released;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What programs can depend on: artifacts, commands and public types, each with its facts. A program can break if a fact
 * disappears, or if it gets another restriction: "abstract", "final" or "sealed".
 *
 * @param subjects facts and their restrictions, by the name of the artifact, command or type
 */
record PublicApi(Map<String, Map<String, String>> subjects) {
    private static final String INDENT = "    ";
    private static final String RESTRICTED = " | ";

    /** Reads a text that {@link #toString()} returned. */
    static PublicApi parse(String text) {
        Map<String, Map<String, String>> subjects = new TreeMap<>();
        Map<String, String> facts = new TreeMap<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith(INDENT)) {
                int end = line.lastIndexOf(RESTRICTED);
                String fact = line.substring(INDENT.length(), end < 0 ? line.length() : end);
                facts.put(fact, end < 0 ? "" : line.substring(end + RESTRICTED.length()));
            } else {
                facts = new TreeMap<>();
                subjects.put(line, facts);
            }
        }
        return new PublicApi(subjects);
    }

    /** Returns a line for each subject, and an indented line for each of its facts. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        subjects.forEach((subject, facts) -> {
            text.append(subject).append('\n');
            facts.forEach((fact, restrictions) -> text.append(INDENT)
                    .append(fact)
                    .append(restrictions.isEmpty() ? "" : RESTRICTED + restrictions)
                    .append('\n'));
        });
        return text.toString();
    }

    /** Returns why programs that were written for this API can fail with a later one; empty if they cannot. */
    List<String> breaksIn(PublicApi later) {
        List<String> breaks = new ArrayList<>();
        subjects.forEach((subject, facts) -> {
            Map<String, String> laterFacts = later.subjects.get(subject);
            if (laterFacts == null) {
                breaks.add(subject + " is missing");
                return;
            }
            facts.keySet().stream()
                    .filter(fact -> !laterFacts.containsKey(fact))
                    .forEach(fact -> breaks.add(subject + " has lost: " + fact));
            boolean isSealed = facts.keySet().stream().anyMatch(fact -> fact.startsWith("permits "));
            laterFacts.forEach((fact, restrictions) -> {
                // Of new members, only abstract ones matter: users' own types do not implement them.
                String allowed = isSealed ? "abstract final sealed" : facts.getOrDefault(fact, "final");
                Stream.of(restrictions.split(" ", -1))
                        .filter(restriction -> !allowed.contains(restriction))
                        .forEach(restriction ->
                                breaks.add(subject + " has a member that is now " + restriction + ": " + fact));
            });
        });
        return breaks;
    }
}
