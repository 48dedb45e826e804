package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.v3.watch.MemberVersion.RECENT;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests when a progress notification applies to a newly created watch. {@link WatchRecoveryProperties} checks that one
 * is never applied too early.
 */
class ProgressNotificationsTest {
    private final ProgressNotifications<String> notifications = new ProgressNotifications<>();

    private void create(String watch, long start, long revision) {
        notifications.onCreating(watch, start);
        notifications.onCreated(watch, revision);
    }

    @Test
    void quietCluster_confirmsAfterTheEarlierRequests() {
        create("old", 5, 9);
        notifications.request();
        create("new", 5, 9);
        notifications.request();
        assertThat(notifications.onNotification(9, RECENT)).containsExactly("old");
        assertThat(notifications.onNotification(9, RECENT)).containsExactly("new");
    }

    @Test // V5.11
    void restore_isRuledOutOnlyBetweenTheRevisionsOfATrustedStream() {
        create("old", 3, 5);
        create("new", 10, 9);
        assertThat(notifications.sameHistoryUntil(4)).isEqualTo(4);
        assertThat(notifications.sameHistoryUntil(5)).isEqualTo(9);
        assertThat(notifications.sameHistoryUntil(12)).isEqualTo(12);

        notifications.distrust();
        assertThat(notifications.sameHistoryUntil(5)).isEqualTo(5);
    }

    @Test
    void higherRevision_settlesDroppedRequests() {
        create("old", 5, 9);
        for (int dropped = 0; dropped < 100; dropped++) {
            notifications.request();
        }
        create("new", 5, 9);
        notifications.request();
        assertThat(notifications.onNotification(10, RECENT)).containsExactlyInAnyOrder("old", "new");
    }

    @Test
    void higherRevision_provesNothingIfReportsAreDeferred() {
        create("old", 5, 9);
        notifications.request();
        create("new", 5, 9);
        assertThat(notifications.onNotification(10, MemberVersion.of("3.5.12"))).containsExactly("old");
    }

    // An early progress request could be answered before the first "created" response. The client would then mistake
    // the member for an old, buggy etcd version.
    @Test
    void requestBeforeTheFirstCreated_isNotSent() {
        notifications.onCreating("first", 5);
        assertThat(notifications.request()).isFalse();
    }

    @Test
    void watchesAtThePresent_stayUnlessAnotherIsBehind() {
        create("one", 10, 9);
        create("other", 10, 9);
        notifications.request();
        assertThat(notifications.blockers(1)).isEmpty();
        create("behind", 5, 9);
        create("just opened", 10, 9);
        assertThat(notifications.blockers(1)).containsExactlyInAnyOrder("one", "other");
    }
}
