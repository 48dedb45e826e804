package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.world.Cluster;
import dev.pinwheel.etcd.tests.simulation.world.World;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** What can happen around the clients, apart from the mishaps of single requests. */
enum Fault {
    STOP_MEMBER(at -> at.member(Cluster::stop, Cluster::start)),
    FREEZE_MEMBER(at -> at.member(Cluster::freeze, Cluster::thaw)),
    CUT_OFF_MEMBER(at -> at.member(Cluster::cutOff, Cluster::reconnect)),
    LAG(at -> at.member(
            (cluster, member) -> cluster.lag(member, at.duration()),
            (cluster, member) -> cluster.lag(member, Duration.ZERO))),
    NEW_TERM(at -> at.cluster().newTerm()),
    FULL_DISK(
            at -> at.member((cluster, member) -> cluster.fillDisk(true), (cluster, member) -> cluster.fillDisk(false))),
    EXPIRE_TOKENS(at -> at.cluster().expireTokens()),
    COMPACT(at -> at.cluster().compact()),

    SILENCE_CONNECTIONS(at -> at.world().network().silenceConnections(at.client)),
    RESET_CONNECTIONS(at -> at.world().network().resetConnections(at.client)),
    GO_AWAY(at -> at.world().network().goAway(at.client)),
    CUT_OFF_CLIENT(at -> {
        at.world().network().cutOff(at.client);
        at.later(() -> at.world().network().reconnect(at.client));
    }),
    RELEASE_HELD_REQUESTS(at -> at.world().releaseHeld()),

    OTHERS_PUT(at -> at.cluster().put(View.ROOT + Keys.data(at.variant), at.run.newValue())),
    OTHERS_REGISTER(at -> at.cluster().put(View.ROOT + Keys.service(at.variant), at.run.newValue())),
    /** Any key, those of locks, registrations and guards included. */
    OTHERS_DELETE(at -> at.one(at.world().history().current().keySet())
            .ifPresent(key -> at.cluster().delete(key.toString()))),
    OTHERS_REVOKE(at -> at.one(at.world().remains().leases()).ifPresent(at.cluster()::revoke)),

    PAUSE(at -> at.run.pause(at.client, at.duration())),
    CANCEL(at -> at.one(at.run.actorsOf(at.client)).ifPresent(actor -> actor.cancel(future -> future.cancel(true)))),
    /** What {@code orTimeout} does, but in virtual time. */
    TIME_OUT(at -> at.one(at.run.actorsOf(at.client))
            .ifPresent(actor -> actor.cancel(future -> future.completeExceptionally(new TimeoutException())))),
    CLOSE_CLIENT(at -> at.run.close(at.client));

    private static final List<Integer> MILLIS = List.of(300, 1500, 3000, 7000, 12_000);

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Consumer<Place> effect;

    Fault(Consumer<Place> effect) {
        this.effect = effect;
    }

    void cause(Run run, String client, int variant) {
        effect.accept(new Place(run, client, variant));
    }

    /** Returns whether this can keep a client from reaching a working cluster. */
    boolean isTrouble() {
        return !Set.of(
                        COMPACT,
                        OTHERS_PUT,
                        OTHERS_REGISTER,
                        OTHERS_DELETE,
                        OTHERS_REVOKE,
                        CANCEL,
                        TIME_OUT,
                        CLOSE_CLIENT)
                .contains(this);
    }

    private record Place(Run run, String client, int variant) {

        World world() {
            return run.world;
        }

        Cluster cluster() {
            return run.world.cluster();
        }

        Duration duration() {
            return Duration.ofMillis(MILLIS.get(variant % MILLIS.size()));
        }

        <T> Optional<T> one(Collection<T> all) {
            return all.stream().skip(variant % Math.max(1, all.size())).findFirst();
        }

        void member(BiConsumer<Cluster, Integer> begin, BiConsumer<Cluster, Integer> end) {
            int member = variant % cluster().size();
            begin.accept(cluster(), member);
            later(() -> end.accept(cluster(), member));
        }

        void later(Runnable end) {
            run.after(duration(), end);
        }
    }
}
