package dev.pinwheel.etcd.tests.simulation.world;

import java.util.EnumSet;
import java.util.Set;

/** What a cluster can be like without any fault. All slowness ends when the world heals. */
public enum EnvironmentProfile {
    /** Each client logs in as a user of its own, whose role has only the prefixes of {@link Roles}. */
    LEAST_RIGHTS,
    /** A simple token expires on each member that has not seen it for 3 s. */
    SIMPLE_TOKENS,
    /** A JWT expires after 8 s, and with each change of a role. */
    SIGNED_TOKENS,
    /** A login takes 0.8 s of the member's only processor, even if its client has given it up. */
    SLOW_LOGINS,
    /** A round trip takes 40 to 80 ms. */
    DISTANT,
    /** A round trip takes 300 to 600 ms. */
    SLOW_RESPONSES,
    /** A connection carries 3, 12 or 50 Mbit/s in each direction. */
    NARROW_LINKS,
    /** After the loss of a leader, votes are split for 5 to 10 s. */
    LONG_ELECTIONS,
    /** The clients have {@code waitForReady}. */
    WAITING_CALLS;

    /** Lets the seed decide. Half of the seeds have an ideal day, and the others up to three kinds at once. */
    public static Set<EnvironmentProfile> random(long seed) {
        SeededRandom random = new SeededRandom(Long.reverse(seed) + 1);
        Set<EnvironmentProfile> profiles = EnumSet.noneOf(EnvironmentProfile.class);
        for (int count = random.oneIn(2) ? 0 : 1 + random.below(3); count > 0; count--) {
            profiles.add(values()[random.below(values().length)]);
        }
        return profiles;
    }

    public boolean isSlow() {
        return this == SLOW_LOGINS || this == SLOW_RESPONSES || this == NARROW_LINKS || this == LONG_ELECTIONS;
    }

    boolean needsLogin() {
        return this == LEAST_RIGHTS || this == SIMPLE_TOKENS || this == SIGNED_TOKENS || this == SLOW_LOGINS;
    }
}
