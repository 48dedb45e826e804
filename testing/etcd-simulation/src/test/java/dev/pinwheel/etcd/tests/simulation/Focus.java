package dev.pinwheel.etcd.tests.simulation;

import java.util.List;

/**
 * The part of the API to which a search is limited.
 *
 * @param usagePattern a regular expression for the names of usages
 */
record Focus(String usagePattern) {

    static final Focus EVERYTHING = new Focus(".*");

    Focus {
        if (matching(usagePattern).isEmpty()) {
            throw new IllegalArgumentException("no usage matches " + usagePattern + "; there are " + Usage.all());
        }
    }

    /** Reads the options that {@link #options} writes. */
    static Focus ofProperties() {
        return new Focus(System.getProperty("simulation.usages", EVERYTHING.usagePattern));
    }

    List<Usage> usages() {
        return matching(usagePattern);
    }

    /** Returns the options with which a test draws the same scripts, each after a space. */
    String options() {
        return equals(EVERYTHING) ? "" : " -Dsimulation.usages='" + usagePattern + "'";
    }

    private static List<Usage> matching(String pattern) {
        return Usage.all().stream()
                .filter(usage -> usage.name().matches(pattern))
                .toList();
    }
}
