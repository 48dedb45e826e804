package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Plain;
import dev.pinwheel.etcd.internal.v3.once.ModelStore.Copy;
import dev.pinwheel.etcd.internal.v3.once.ModelStore.Effect;
import dev.pinwheel.etcd.internal.v3.once.ModelStore.Kind;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Applied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.NotApplied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Unknown;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * One immutable state in the model checker: a cluster, a client that makes consecutive writes, and the requests in
 * flight.
 *
 * @param late unanswered requests, each of which etcd may process at any time, or never
 * @param client the state of the current write
 * @param name identifies the guard key that the current write uses
 * @param sent how many times the current request has been sent
 * @param reported the results that the client has reported so far
 * @param vouched the index of the first write whose result is checked, since a restore may undo earlier writes
 * @param past the rare faults that have already occurred
 */
@SuppressWarnings("EnumOrdinal") // Ordinals are only used to hash states within one run.
record ModelWorld(
        ModelStore store,
        Optional<ModelStore> backup,
        List<Copy> late,
        WriteState client,
        int name,
        int sent,
        List<WriteTask> reported,
        int vouched,
        Set<RareFault> past) {
    private static final int OTHER_WRITES = 4;
    private static final Comparator<Copy> ORDER = Comparator.comparing(Copy::request)
            .thenComparingInt(Copy::name)
            .thenComparingLong(Copy::guard)
            .thenComparingInt(Copy::write);

    /** Faults other than delayed, lost or rejected requests. Unless noted, each occurs at most once per run. */
    enum RareFault {
        GUARD_DELETED,
        COMPACTED,
        BACKED_UP,
        RESTORED,
        WRITTEN_BY_OTHERS,
        FENCE_REFUSED,
        /**
         * The client receives a rejection, but etcd may still apply the write later. The client may then report a wrong
         * result for this write, but not for later ones.
         */
        FALSE_REFUSAL,
        /** A proxy sends a write twice, and forwards only the second response. */
        REPEATED_BY_PROXY,
        /** etcd reports that its database is full. This fault can occur any number of times. */
        OUT_OF_SPACE
    }

    /**
     * The parameters of one model-checking run.
     *
     * @param copies the maximum number of attempts per request. The last attempt always receives a response
     */
    record Setup(ProtocolVariant variant, List<Kind> writes, int copies, Set<RareFault> faults) {
        boolean hasConditions() {
            return writes.contains(Kind.CONDITIONAL) || writes.contains(Kind.BOTH_BRANCHES_WRITE);
        }
    }

    /**
     * Describes a state transition in a counterexample trace.
     *
     * @param what the request or fault
     * @param result what happened to the request
     */
    record Step(Object what, Object result) {}

    static ModelWorld begin() {
        return new ModelWorld(
                ModelStore.EMPTY,
                Optional.empty(),
                List.of(),
                WriteState.begin(0),
                0,
                0,
                List.of(),
                0,
                EnumSet.noneOf(RareFault.class));
    }

    /** Passes every possible next state to the consumer, along with the step that leads to it. */
    void next(Setup setup, BiConsumer<Step, ModelWorld> steps) {
        if (reported.size() < setup.writes().size()) {
            request(setup, steps);
        }
        for (int i = 0; i < late.size(); i++) {
            if (i == 0 || !late.get(i).equals(late.get(i - 1))) {
                Copy copy = late.get(i);
                List<Copy> rest = new ArrayList<>(late);
                rest.remove(i);
                steps.accept(
                        new Step(copy, "late"),
                        with(store.process(copy, setup.variant()).store(), rest));
            }
        }
        if (setup.hasConditions()) {
            steps.accept(new Step("condition", "changed"), with(store.withCondition(!store.condition()), late));
        }
        for (RareFault fault : setup.faults()) {
            if (!past.contains(fault) && isPossible(fault)) {
                steps.accept(new Step(fault, ""), after(fault));
            }
        }
    }

    private void request(Setup setup, BiConsumer<Step, ModelWorld> steps) {
        Request request = (Request) client.task();
        int write = reported.size();
        Copy copy = new Copy(
                request, name, client.guardRevision(), write, setup.writes().get(write));
        ModelStore.Processed processed = store.process(copy, setup.variant());
        steps.accept(
                new Step(copy, processed.answer()),
                with(processed.store(), late).answered(processed.answer(), setup));
        if (sent + 1 < setup.copies()) {
            List<Copy> more = request == Request.READ_HISTORY ? late : lateWith(copy);
            steps.accept(new Step(copy, Plain.UNANSWERED), with(store, more).answered(Plain.UNANSWERED, setup));
        }
        if (request == Request.WRITE) {
            steps.accept(new Step(copy, Plain.REFUSED), answered(Plain.REFUSED, setup));
            behindProxy(copy, setup, steps);
        } else if (request == Request.RESET_GUARD && setup.faults().contains(RareFault.FALSE_REFUSAL)) {
            steps.accept(new Step(copy, Plain.REFUSED), answered(Plain.REFUSED, setup));
        } else if (request == Request.FENCE
                && setup.faults().contains(RareFault.FENCE_REFUSED)
                && !past.contains(RareFault.FENCE_REFUSED)) {
            steps.accept(
                    new Step(copy, Plain.REFUSED),
                    after(RareFault.FENCE_REFUSED).answered(Plain.REFUSED, setup));
        }
        if (setup.faults().contains(RareFault.OUT_OF_SPACE)
                && request != Request.DELETE_GUARD
                && request != Request.READ_HISTORY) {
            ModelWorld full = after(RareFault.OUT_OF_SPACE);
            steps.accept(new Step(copy, Plain.OUT_OF_SPACE), full.answered(Plain.OUT_OF_SPACE, setup));
            steps.accept(
                    new Step(copy, "applied, but answered with a refusal"),
                    full.with(processed.store(), late).answered(Plain.OUT_OF_SPACE, setup));
        }
        WriteState givenUp = client.givenUp();
        if (!givenUp.equals(client)) {
            steps.accept(new Step("caller", "gave up"), moved(givenUp, setup));
        }
    }

    private void behindProxy(Copy copy, Setup setup, BiConsumer<Step, ModelWorld> steps) {
        if (setup.faults().contains(RareFault.FALSE_REFUSAL) && !past.contains(RareFault.FALSE_REFUSAL)) {
            steps.accept(
                    new Step(copy, RareFault.FALSE_REFUSAL),
                    after(RareFault.FALSE_REFUSAL).with(store, lateWith(copy)).answered(Plain.REFUSED, setup));
        }
        if (setup.faults().contains(RareFault.REPEATED_BY_PROXY) && !past.contains(RareFault.REPEATED_BY_PROXY)) {
            ModelStore.Processed second =
                    store.process(copy, setup.variant()).store().process(copy, setup.variant());
            steps.accept(
                    new Step(copy, RareFault.REPEATED_BY_PROXY),
                    after(RareFault.REPEATED_BY_PROXY)
                            .with(second.store(), late)
                            .answered(second.answer(), setup));
        }
    }

    private List<Copy> lateWith(Copy copy) {
        List<Copy> more = new ArrayList<>(late);
        more.add(copy);
        more.sort(ORDER);
        return more;
    }

    private ModelWorld answered(GuardObservation answer, Setup setup) {
        return moved(setup.variant().after(client, answer), setup);
    }

    private ModelWorld moved(WriteState next, Setup setup) {
        int copies = next.task().equals(client.task()) && next.guardRevision() == client.guardRevision() ? sent + 1 : 0;
        if (next.task() instanceof Request request) {
            boolean isNewGuard = request == Request.MAKE_GUARD && client.task() != Request.MAKE_GUARD;
            return with(next, isNewGuard ? newName(setup) : name, copies, reported);
        }
        List<WriteTask> more = new ArrayList<>(reported);
        more.add(next.task());
        boolean needsReset = next.task() instanceof NotApplied end
                && end.needsReset()
                && setup.variant() != ProtocolVariant.NO_RESET_AFTER_A_REFUSAL;
        WriteState following = needsReset
                ? WriteState.beginAfterRefusal(next.guardRevision())
                : WriteState.begin(next.guardRevision());
        // If the guard key was still being created, it is not lost, and the next write reuses its name.
        boolean isLost = next.guardRevision() == 0 && client.task() != Request.MAKE_GUARD;
        return with(following, isLost ? newName(setup) : name, 0, more);
    }

    private int newName(Setup setup) {
        return setup.variant() == ProtocolVariant.NAME_OF_A_LOST_GUARD_IS_USED_AGAIN ? name : name + 1;
    }

    private ModelWorld with(WriteState state, int guard, int copies, List<WriteTask> results) {
        return new ModelWorld(store, backup, late, state, guard, copies, List.copyOf(results), vouched, past);
    }

    private ModelWorld with(ModelStore next, List<Copy> copies) {
        return new ModelWorld(next, backup, List.copyOf(copies), client, name, sent, reported, vouched, past);
    }

    private boolean isPossible(RareFault fault) {
        return switch (fault) {
            case GUARD_DELETED -> store.hasGuard(name);
            case COMPACTED, BACKED_UP -> true;
            case RESTORED -> backup.isPresent();
            case WRITTEN_BY_OTHERS -> past.contains(RareFault.RESTORED);
            // These faults are injected by request() instead.
            case FENCE_REFUSED, FALSE_REFUSAL, REPEATED_BY_PROXY, OUT_OF_SPACE -> false;
        };
    }

    private ModelWorld after(RareFault fault) {
        Set<RareFault> more = EnumSet.of(fault);
        more.addAll(past);
        ModelStore next = switch (fault) {
            case GUARD_DELETED -> store.delete(name);
            case COMPACTED -> store.compact();
            case RESTORED -> backup.orElseThrow();
            case WRITTEN_BY_OTHERS -> store.grow(OTHER_WRITES);
            case BACKED_UP, FENCE_REFUSED, FALSE_REFUSAL, REPEATED_BY_PROXY, OUT_OF_SPACE -> store;
        };
        // A restore stops all members, which discards the requests in flight.
        boolean isRestored = fault == RareFault.RESTORED;
        int firstVouched = fault == RareFault.FALSE_REFUSAL ? reported.size() + 1 : vouched;
        return new ModelWorld(
                next,
                fault == RareFault.BACKED_UP ? Optional.of(store) : backup,
                isRestored ? List.of() : late,
                client,
                name,
                sent,
                reported,
                isRestored ? reported.size() : firstVouched,
                more);
    }

    /** Describes a duplicated write or a wrongly reported result, or returns empty if there is none. */
    Optional<String> violation(ProtocolVariant variant) {
        for (int i = 0; i < reported.size() + 1; i++) {
            List<Effect> effects = new ArrayList<>();
            for (Effect effect : store.effects()) {
                if (effect.write() == i) {
                    effects.add(effect);
                }
            }
            if (effects.size() > 1) {
                return Optional.of("write " + i + " was applied twice");
            }
            if (i >= vouched && i < reported.size() && !isRight(reported.get(i), effects, variant)) {
                return Optional.of(
                        "write " + i + " ended with " + reported.get(i) + ", but the history has " + effects);
            }
        }
        return Optional.empty();
    }

    private boolean isRight(WriteTask result, List<Effect> effects, ProtocolVariant variant) {
        return switch (result) {
            case Unknown _ -> {
                boolean isDeleted = past.contains(RareFault.GUARD_DELETED)
                        || past.contains(RareFault.FENCE_REFUSED)
                        || past.contains(RareFault.OUT_OF_SPACE);
                yield isDeleted && past.contains(RareFault.COMPACTED);
            }
            case Applied applied ->
                effects.size() == 1
                        && effects.get(0).isOtherwise() == applied.isOtherwise()
                        && (variant == ProtocolVariant.VERSIONS_INSTEAD_OF_REVISIONS
                                || effects.get(0).revision() == applied.revision());
            case NotApplied _, Request _ -> effects.isEmpty();
        };
    }

    long fingerprint() {
        Fingerprint fingerprint = new Fingerprint();
        store.addTo(fingerprint);
        backup.ifPresent(saved -> saved.addTo(fingerprint.add(1)));
        fingerprint.add(late.size());
        late.forEach(copy -> fingerprint
                .add(copy.request().ordinal())
                .add(copy.name())
                .add(copy.guard())
                .add(copy.write()));
        add(client.task(), fingerprint);
        fingerprint
                .add(client.guardRevision())
                .add(client.isInDoubt() ? 1 : 0)
                .add(client.cause().ordinal())
                .add(name)
                .add(sent)
                .add(vouched);
        reported.forEach(task -> add(task, fingerprint));
        past.forEach(fault -> fingerprint.add(fault.ordinal()));
        return fingerprint.hash();
    }

    private static void add(WriteTask task, Fingerprint fingerprint) {
        switch (task) {
            case Request request -> fingerprint.add(request.ordinal());
            case Applied applied ->
                fingerprint.add(applied.isOtherwise() ? 11 : 10).add(applied.revision());
            case Unknown _ -> fingerprint.add(12);
            case NotApplied _ -> fingerprint.add(13);
        }
    }
}
