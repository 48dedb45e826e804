package dev.pinwheel.etcd.tests.v3.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.MemberFailure;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.BufferedReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests leases and locks while real etcd members fail or the lock holder's JVM is paused. */
@Tag("real-etcd")
@Tag("slow")
class LocksUnderFaultsTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    @AutoClose
    private static RealEtcd etcd;

    @BeforeAll
    static void start() {
        etcd = RealEtcd.startWithNetwork(V3Clients.VERSION, 3);
    }

    /**
     * Waits for a healthy cluster, because a member that the previous test repaired may still be starting or may
     * trigger an election.
     */
    @BeforeEach
    void awaitAllMembers() {
        etcd.members().forEach(LocksUnderFaultsTest::awaitHealth);
    }

    private static void awaitHealth(RealEtcd.Member member) {
        await().atMost(Duration.ofMinutes(1)).until(() -> V3Clients.isHealthy(member.endpoint()));
    }

    private static EtcdClient client() {
        return V3Clients.withDefaultTimes().endpoints(etcd.endpoints()).build();
    }

    private static EtcdClient clientOf(RealEtcd.Member member) {
        return V3Clients.withDefaultTimes()
                .endpoints(member.endpoint().toString())
                .build();
    }

    private static RealEtcd.Member leader() {
        try (EtcdClient client = client()) {
            return etcd.member(client.members().leader().clientUrls().get(0));
        }
    }

    private static RealEtcd.Member otherThan(RealEtcd.Member member) {
        return etcd.members().stream()
                .filter(other -> other != member)
                .findFirst()
                .orElseThrow();
    }

    private static void pass(Duration time) {
        long begin = System.nanoTime();
        await().atMost(time.plusSeconds(5)).until(() -> System.nanoTime() - begin > time.toNanos());
    }

    @ParameterizedTest // L1, L2
    @EnumSource(MemberFailure.class)
    @Tag("real-time")
    void leaseAndLock_surviveTheMemberThatRenewsThem(MemberFailure fault) {
        List<RealEtcd.Member> failed = new ArrayList<>();
        try (EtcdClient client = client();
                Lease lease = client.leases().grant(TTL);
                Lock lock = client.locks().withTtl(TTL).acquire("survivor")) {
            client.kv().put(Put.of("kept", "1").withLease(lease));
            long token = lock.fencingToken();
            CountDownLatch lost = new CountDownLatch(1);
            lease.onLost(lost::countDown);
            lock.onLost(lost::countDown);
            RealEtcd.Member victim = etcd.member(client.endpoints().get(0));

            failed.add(victim);
            fault.inject(victim);
            pass(TTL.plusSeconds(2));
            assertThat(lost.getCount()).isEqualTo(1);
            assertThat(lease.isAlive()).isTrue();
            assertThat(lock.fencingToken()).isEqualTo(token);
            assertThat(client.kv().get("kept").map(KeyValue::value)).contains("1");
            client.kv().guardedBy(lock).put("kept", "2");
        } finally {
            // Repair the member only after closing the lock. A paused leader that resumes can revoke leases that were
            // renewed on other members.
            failed.forEach(fault::repair);
        }
    }

    @Test // L1: without a quorum, the client must report the loss before etcd can expire the lease.
    @Tag("real-time")
    void lossOfTheQuorum_isReportedInTime() {
        // One of the paused members must be the leader, because a leader without a quorum keeps renewing leases until
        // it steps down.
        RealEtcd.Member leader = leader();
        RealEtcd.Member follower = otherThan(leader);
        try (EtcdClient client = client();
                EtcdClient other = client()) {
            Lock lock = client.locks().withTtl(TTL).acquire("quorum");
            CountDownLatch lost = new CountDownLatch(1);
            lock.onLost(lost::countDown);
            try {
                follower.pause();
                long begin = System.nanoTime();
                leader.pause();
                await().atMost(TTL).until(() -> !lock.isHeld());
                assertThat(System.nanoTime() - begin).isLessThan(TTL.toNanos());
                await().until(() -> lost.getCount() == 0);
            } finally {
                follower.resume();
                leader.resume();
            }
            // The client revokes the lost lease, so the next contender does not have to wait for it to expire.
            other.locks().acquire("quorum").close();
            assertThat(lock.isHeld()).isFalse();
            assertThatCode(lock::close).doesNotThrowAnyException();
        }
    }

    @Test // L1: a partitioned leader renews leases until it steps down, but its peers never see those renewals.
    @Tag("real-time")
    void holderAtACutOffLeader_isToldBeforeItsSuccessorBegins() {
        RealEtcd.Member leader = leader();
        try (EtcdClient client = clientOf(leader);
                EtcdClient successor = clientOf(otherThan(leader));
                Lock lock = client.locks().withTtl(TTL).acquire("cut-off")) {
            CountDownLatch lost = new CountDownLatch(1);
            lock.onLost(lost::countDown);

            leader.isolate();
            try (Lock next = successor.locks().acquire("cut-off")) {
                assertThat(lost.getCount()).isZero();
                assertThat(lock.isHeld()).isFalse();
                assertThat(next.isHeld()).isTrue();
            } finally {
                leader.heal();
            }
        }
    }

    @Test // L6
    void membersKilledWhileALockChangesHands_holdersNeverOverlap() {
        try (EtcdClient one = client();
                EtcdClient two = client()) {
            AtomicInteger holders = new AtomicInteger();
            CompletableFuture<?>[] contenders = IntStream.range(0, 20)
                    .mapToObj(i -> (i % 2 == 0 ? one : two).async().call(client -> {
                        try (Lock lock = client.locks().acquire("contended")) {
                            assertThat(holders.incrementAndGet()).isEqualTo(1);
                            assertThat(lock.isHeld()).isTrue();
                            assertThat(holders.decrementAndGet()).isZero();
                            return i;
                        }
                    }))
                    .toArray(CompletableFuture[]::new);
            for (RealEtcd.Member member : etcd.members()) {
                member.kill();
                member.restart();
                awaitHealth(member);
            }
            CompletableFuture.allOf(contenders).join();
        }
    }

    @Test // L1: isHeld() checks the clock, so it reports the loss as soon as the JVM resumes.
    @Tag("real-time")
    void jvmStoppedForLongerThanTheTtl_knowsItsLoss() throws Exception {
        Process holder = LockHolder.start("sleepy", etcd.endpoints());
        try (EtcdClient client = client();
                BufferedReader lines = holder.inputReader(UTF_8)) {
            assertThat(lines.readLine()).isEqualTo("held");
            Programs.signal(holder, "STOP");
            client.locks().acquire("sleepy").close();
            while (lines.ready()) {
                assertThat(lines.readLine()).isEqualTo("held"); // Drain the lines printed before SIGSTOP.
            }
            Programs.signal(holder, "CONT");
            // Allow one stale "held" line, in case the JVM was stopped between checking the lock and printing.
            String first = lines.readLine();
            assertThat(first.equals("held") ? lines.readLine() : first).isEqualTo("lost");
        } finally {
            holder.destroyForcibly();
        }
    }
}
