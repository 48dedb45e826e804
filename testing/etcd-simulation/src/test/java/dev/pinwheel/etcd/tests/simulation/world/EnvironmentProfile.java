package dev.pinwheel.etcd.tests.simulation.world;

import java.util.EnumSet;
import java.util.Set;

/** A condition that can occur on a healthy cluster, such as a slow network. {@link World#heal} removes any slowness. */
public enum EnvironmentProfile {
    /** Each client logs in as a separate user, who can access only the prefixes listed in {@link Roles}. */
    LEAST_RIGHTS,
    /** A simple token expires on each member that has not seen it for 3 s. */
    SIMPLE_TOKENS,
    /** A JWT expires after 8 s, or whenever a role changes. */
    SIGNED_TOKENS,
    /** A login occupies the member's only CPU for 0.8 s, even if the client abandons it. */
    SLOW_LOGINS,
    /** A round trip takes 40 to 80 ms. */
    DISTANT,
    /** A round trip takes 300 to 600 ms. */
    SLOW_RESPONSES,
    /** A connection carries 3, 12 or 50 Mbit/s in each direction. */
    NARROW_LINKS,
    /** Electing a new leader takes 5 to 10 s because of split votes. */
    LONG_ELECTIONS,
    /** Clients use {@code waitForReady()}. */
    WAITING_CALLS;

    /** Picks the profiles for a seed. Half of all seeds get none, and the rest get one to three. */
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
