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
 * A cluster, a client that writes twice in a row, and the requests that may still arrive. Immutable.
 *
 * @param late copies without an answer; each can be processed at any time, or never
 * @param client the state of the present write
 * @param name the guard that it uses
 * @param sent how many copies of its present request were sent
 * @param told what the client has told about the writes so far
 * @param vouched the first write whose result must agree with the history; after a restore, earlier ones may be lost
 * @param past what has happened once, and does not happen again
 */
@SuppressWarnings("EnumOrdinal") // The numbers only tell states of one run apart.
record ModelWorld(
        ModelStore store,
        Optional<ModelStore> backup,
        List<Copy> late,
        WriteState client,
        int name,
        int sent,
        List<WriteTask> told,
        int vouched,
        Set<RareFault> past) {
    private static final int OTHER_WRITES = 4;
    private static final Comparator<Copy> ORDER = Comparator.comparing(Copy::request)
            .thenComparing(Copy::name)
            .thenComparing(Copy::guard)
            .thenComparing(Copy::write);

    /** What can happen beside late, lost and refused requests, each once. */
    enum RareFault {
        GUARD_DELETED,
        COMPACTED,
        BACKED_UP,
        RESTORED,
        WRITTEN_BY_OTHERS,
        FENCE_REFUSED,
        /** A write is refused, and yet applied at any time. Only the result of that write may be wrong. */
        FALSE_REFUSAL,
        /** A proxy sends a write twice, and passes only the second response on. */
        REPEATED_BY_PROXY,
        /** Happens as often as it can. */
        OUT_OF_SPACE
    }

    /**
     * What to explore.
     *
     * @param copies how many copies of each request the client sends; the last one is answered
     */
    record Setup(ProtocolVariant rules, List<Kind> writes, int copies, Set<RareFault> disasters) {
        boolean hasConditions() {
            return writes.contains(Kind.CONDITIONAL) || writes.contains(Kind.BOTH_BRANCHES_WRITE);
        }
    }

    /**
     * One of the things that can happen.
     *
     * @param what a request or a disaster
     * @param result what became of the request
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

    /** Passes on everything that can happen next, with its name. */
    void next(Setup setup, BiConsumer<Step, ModelWorld> steps) {
        if (told.size() < setup.writes().size()) {
            request(setup, steps);
        }
        for (int i = 0; i < late.size(); i++) {
            if (i == 0 || !late.get(i).equals(late.get(i - 1))) {
                Copy copy = late.get(i);
                List<Copy> rest = new ArrayList<>(late);
                rest.remove(i);
                steps.accept(
                        new Step(copy, "late"),
                        with(store.process(copy, setup.rules()).store(), rest));
            }
        }
        if (setup.hasConditions()) {
            steps.accept(new Step("condition", "changed"), with(store.withCondition(!store.condition()), late));
        }
        for (RareFault disaster : setup.disasters()) {
            if (!past.contains(disaster) && isPossible(disaster)) {
                steps.accept(new Step(disaster, ""), after(disaster));
            }
        }
    }

    private void request(Setup setup, BiConsumer<Step, ModelWorld> steps) {
        Request request = (Request) client.task();
        int write = told.size();
        Copy copy = new Copy(
                request, name, client.guardRevision(), write, setup.writes().get(write));
        ModelStore.Processed processed = store.process(copy, setup.rules());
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
        } else if (request == Request.RESET_GUARD && setup.disasters().contains(RareFault.FALSE_REFUSAL)) {
            steps.accept(new Step(copy, Plain.REFUSED), answered(Plain.REFUSED, setup));
        } else if (request == Request.FENCE
                && setup.disasters().contains(RareFault.FENCE_REFUSED)
                && !past.contains(RareFault.FENCE_REFUSED)) {
            steps.accept(
                    new Step(copy, Plain.REFUSED),
                    after(RareFault.FENCE_REFUSED).answered(Plain.REFUSED, setup));
        }
        if (setup.disasters().contains(RareFault.OUT_OF_SPACE)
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
        if (setup.disasters().contains(RareFault.FALSE_REFUSAL) && !past.contains(RareFault.FALSE_REFUSAL)) {
            steps.accept(
                    new Step(copy, RareFault.FALSE_REFUSAL),
                    after(RareFault.FALSE_REFUSAL).with(store, lateWith(copy)).answered(Plain.REFUSED, setup));
        }
        if (setup.disasters().contains(RareFault.REPEATED_BY_PROXY) && !past.contains(RareFault.REPEATED_BY_PROXY)) {
            ModelStore.Processed second =
                    store.process(copy, setup.rules()).store().process(copy, setup.rules());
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
        return moved(setup.rules().after(client, answer), setup);
    }

    private ModelWorld moved(WriteState next, Setup setup) {
        int copies = next.task().equals(client.task()) && next.guardRevision() == client.guardRevision() ? sent + 1 : 0;
        if (next.task() instanceof Request request) {
            boolean isNewGuard = request == Request.MAKE_GUARD && client.task() != Request.MAKE_GUARD;
            return with(next, isNewGuard ? newName(setup) : name, copies, told);
        }
        List<WriteTask> more = new ArrayList<>(told);
        more.add(next.task());
        boolean needsReset = next.task() instanceof NotApplied end
                && end.needsReset()
                && setup.rules() != ProtocolVariant.NO_RESET_AFTER_A_REFUSAL;
        WriteState following = needsReset
                ? WriteState.beginAfterRefusal(next.guardRevision())
                : WriteState.begin(next.guardRevision());
        boolean isLost =
                next.guardRevision() == 0 && client.task() != Request.MAKE_GUARD; // An unfinished guard is passed on.
        return with(following, isLost ? newName(setup) : name, 0, more);
    }

    private int newName(Setup setup) {
        return setup.rules() == ProtocolVariant.NAME_OF_A_LOST_GUARD_IS_USED_AGAIN ? name : name + 1;
    }

    private ModelWorld with(WriteState state, int guard, int copies, List<WriteTask> results) {
        return new ModelWorld(store, backup, late, state, guard, copies, List.copyOf(results), vouched, past);
    }

    private ModelWorld with(ModelStore next, List<Copy> copies) {
        return new ModelWorld(next, backup, List.copyOf(copies), client, name, sent, told, vouched, past);
    }

    private boolean isPossible(RareFault disaster) {
        return switch (disaster) {
            case GUARD_DELETED -> store.hasGuard(name);
            case COMPACTED, BACKED_UP -> true;
            case RESTORED -> backup.isPresent();
            case WRITTEN_BY_OTHERS -> past.contains(RareFault.RESTORED);
            case FENCE_REFUSED, FALSE_REFUSAL, REPEATED_BY_PROXY, OUT_OF_SPACE -> false; // Are part of a request.
        };
    }

    private ModelWorld after(RareFault disaster) {
        Set<RareFault> more = EnumSet.of(disaster);
        more.addAll(past);
        ModelStore next = switch (disaster) {
            case GUARD_DELETED -> store.delete(name);
            case COMPACTED -> store.compact();
            case RESTORED -> backup.orElseThrow();
            case WRITTEN_BY_OTHERS -> store.grow(OTHER_WRITES);
            case BACKED_UP, FENCE_REFUSED, FALSE_REFUSAL, REPEATED_BY_PROXY, OUT_OF_SPACE -> store;
        };
        boolean isRestored = disaster == RareFault.RESTORED; // All members were stopped, so nothing is under way.
        int firstVouched = disaster == RareFault.FALSE_REFUSAL ? told.size() + 1 : vouched;
        return new ModelWorld(
                next,
                disaster == RareFault.BACKED_UP ? Optional.of(store) : backup,
                isRestored ? List.of() : late,
                client,
                name,
                sent,
                told,
                isRestored ? told.size() : firstVouched,
                more);
    }

    /** Returns what is wrong; empty if every result agrees with the history. */
    Optional<String> violation(ProtocolVariant rules) {
        for (int i = 0; i < told.size() + 1; i++) {
            List<Effect> effects = new ArrayList<>();
            for (Effect effect : store.effects()) {
                if (effect.write() == i) {
                    effects.add(effect);
                }
            }
            if (effects.size() > 1) {
                return Optional.of("write " + i + " was applied twice");
            }
            if (i >= vouched && i < told.size() && !isRight(told.get(i), effects, rules)) {
                return Optional.of("write " + i + " ended with " + told.get(i) + ", but the history has " + effects);
            }
        }
        return Optional.empty();
    }

    private boolean isRight(WriteTask result, List<Effect> effects, ProtocolVariant rules) {
        if (result instanceof Unknown) {
            boolean isDeleted = past.contains(RareFault.GUARD_DELETED)
                    || past.contains(RareFault.FENCE_REFUSED)
                    || past.contains(RareFault.OUT_OF_SPACE);
            return isDeleted && past.contains(RareFault.COMPACTED);
        } else if (result instanceof Applied applied) {
            return effects.size() == 1
                    && effects.get(0).isOtherwise() == applied.isOtherwise()
                    && (rules == ProtocolVariant.VERSIONS_INSTEAD_OF_REVISIONS
                            || effects.get(0).revision() == applied.revision());
        }
        return effects.isEmpty();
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
        told.forEach(task -> add(task, fingerprint));
        past.forEach(disaster -> fingerprint.add(disaster.ordinal()));
        return fingerprint.hash();
    }

    private static void add(WriteTask task, Fingerprint fingerprint) {
        if (task instanceof Request request) {
            fingerprint.add(request.ordinal());
        } else if (task instanceof Applied applied) {
            fingerprint.add(applied.isOtherwise() ? 11 : 10).add(applied.revision());
        } else {
            fingerprint.add(task instanceof Unknown ? 12 : 13);
        }
    }
}
