package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Changed;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.FirstChange;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Found;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Plain;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable model of the etcd state that matters to exactly-once writes. Each write also updates a guard key, which
 * records whether the write was applied.
 *
 * @param guards the history of each guard key
 * @param compacted the oldest revision that is still in the history
 * @param condition whether the writes' own conditions currently hold
 * @param effects the writes that have been applied
 */
@SuppressWarnings("EnumOrdinal") // Ordinals are only used to hash states within one run.
record ModelStore(int revision, List<List<Change>> guards, int compacted, boolean condition, List<Effect> effects) {
    static final ModelStore EMPTY = new ModelStore(1, List.of(), 0, true, List.of());

    record Change(int revision, GuardMark mark) {}

    record Effect(int write, int revision, boolean isOtherwise) {}

    enum Kind {
        PLAIN,
        CONDITIONAL,
        BOTH_BRANCHES_WRITE
    }

    /**
     * One attempt to send a request.
     *
     * @param guard the revision that the request expects its guard key to have
     */
    record Copy(Request request, int name, long guard, int write, Kind kind) {}

    /** The store's state after a request, and the response that etcd sends. */
    record Processed(ModelStore store, GuardObservation answer) {}

    Processed process(Copy copy, ProtocolVariant variant) {
        ModelStore store = this;
        while (store.guards.size() <= copy.name()) {
            store = store.with(store.guards.size(), List.of());
        }
        return store.answer(copy, variant);
    }

    private Processed answer(Copy copy, ProtocolVariant variant) {
        long guard = number(guards.get(copy.name()), variant);
        boolean isSame = guard == copy.guard();
        return switch (copy.request()) {
            case MAKE_GUARD -> {
                GuardMark made =
                        variant == ProtocolVariant.NEW_GUARD_LOOKS_LIKE_A_WRITE ? GuardMark.APPLIED : GuardMark.MADE;
                yield guard == 0 ? change(copy, made, variant) : found(copy, variant);
            }
            case WRITE -> write(copy, isSame, variant);
            case RESET_GUARD, FENCE -> {
                if (variant == ProtocolVariant.FENCE_ONLY_READS && isSame) {
                    yield new Processed(this, new Changed(guard, GuardMark.FENCED));
                }
                yield isSame ? change(copy, GuardMark.FENCED, variant) : found(copy, variant);
            }
            case DELETE_GUARD -> isSame ? change(copy, GuardMark.MISSING, variant) : deleted(copy, variant);
            case READ_HISTORY -> new Processed(this, firstChange(copy, variant));
        };
    }

    private Processed write(Copy copy, boolean isSame, ProtocolVariant variant) {
        boolean writes = condition || copy.kind() != Kind.CONDITIONAL;
        if (!isSame || !writes) {
            return found(copy, variant);
        }
        boolean isOtherwise = copy.kind() == Kind.BOTH_BRANCHES_WRITE && !condition;
        List<Effect> more = new ArrayList<>(effects);
        more.add(new Effect(copy.write(), revision + 1, isOtherwise));
        ModelStore written = new ModelStore(revision, guards, compacted, condition, List.copyOf(more));
        return variant == ProtocolVariant.WRITE_ONLY_COMPARES
                ? new Processed(
                        new ModelStore(revision + 1, guards, compacted, condition, written.effects),
                        new Changed(revision + 1, GuardMark.APPLIED))
                : written.change(copy, isOtherwise ? GuardMark.APPLIED_OTHERWISE : GuardMark.APPLIED, variant);
    }

    private Processed change(Copy copy, GuardMark mark, ProtocolVariant variant) {
        ModelStore changed = changed(copy.name(), mark);
        long number = mark == GuardMark.MISSING ? changed.revision : number(changed.guards.get(copy.name()), variant);
        return new Processed(changed, new Changed(number, mark));
    }

    private Processed found(Copy copy, ProtocolVariant variant) {
        List<Change> history = guards.get(copy.name());
        long number = number(history, variant);
        return new Processed(
                this,
                new Found(
                        revision,
                        number,
                        number == 0 ? GuardMark.MISSING : last(history).mark()));
    }

    /** Handles a delete whose guard key is not at the expected revision. The key is still deleted if it exists. */
    private Processed deleted(Copy copy, ProtocolVariant variant) {
        List<Change> history = guards.get(copy.name());
        long number = number(history, variant);
        if (number == 0) {
            return found(copy, variant);
        }
        ModelStore changed = changed(copy.name(), GuardMark.MISSING);
        GuardMark mark = last(history).mark();
        return new Processed(
                changed,
                number > copy.guard() && mark != GuardMark.MADE
                        ? new FirstChange(number, mark)
                        : new Found(changed.revision, number, mark));
    }

    private GuardObservation firstChange(Copy copy, ProtocolVariant variant) {
        if (copy.guard() < compacted) {
            return Plain.COMPACTED;
        }
        List<Change> history = guards.get(copy.name());
        for (int i = 0; i < history.size(); i++) {
            if (number(history.subList(0, i + 1), variant) == copy.guard()) {
                return i + 1 == history.size()
                        ? Plain.UNANSWERED
                        : new FirstChange(
                                history.get(i + 1).revision(),
                                history.get(i + 1).mark());
            }
        }
        return Plain.RESTORED;
    }

    /** Returns the value that transactions compare: normally the guard key's mod revision, or 0 if it is missing. */
    private static long number(List<Change> history, ProtocolVariant variant) {
        if (history.isEmpty() || last(history).mark() == GuardMark.MISSING) {
            return 0;
        } else if (variant != ProtocolVariant.VERSIONS_INSTEAD_OF_REVISIONS) {
            return last(history).revision();
        }
        int version = 0;
        for (Change change : history) {
            version = change.mark() == GuardMark.MISSING ? 0 : version + 1;
        }
        return version;
    }

    private static Change last(List<Change> history) {
        return history.get(history.size() - 1);
    }

    boolean hasGuard(int name) {
        return name < guards.size() && number(guards.get(name), ProtocolVariant.ALL) > 0;
    }

    ModelStore delete(int name) {
        return hasGuard(name) ? changed(name, GuardMark.MISSING) : this;
    }

    ModelStore compact() {
        return new ModelStore(revision, guards, revision, condition, effects);
    }

    ModelStore withCondition(boolean holds) {
        return new ModelStore(revision, guards, compacted, holds, effects);
    }

    /** Advances the revision, as if other clients had written unrelated keys. */
    ModelStore grow(int changes) {
        return new ModelStore(revision + changes, guards, compacted, condition, effects);
    }

    private ModelStore changed(int name, GuardMark mark) {
        List<Change> history = new ArrayList<>(guards.get(name));
        history.add(new Change(revision + 1, mark));
        return grow(1).with(name, List.copyOf(history));
    }

    private ModelStore with(int name, List<Change> history) {
        List<List<Change>> all = new ArrayList<>(guards);
        if (name == all.size()) {
            all.add(history);
        } else {
            all.set(name, history);
        }
        return new ModelStore(revision, List.copyOf(all), compacted, condition, effects);
    }

    void addTo(Fingerprint fingerprint) {
        fingerprint.add(revision).add(compacted).add(condition ? 1 : 0).add(guards.size());
        for (List<Change> history : guards) {
            fingerprint.add(history.size());
            history.forEach(change ->
                    fingerprint.add(change.revision()).add(change.mark().ordinal()));
        }
        fingerprint.add(effects.size());
        effects.forEach(
                effect -> fingerprint.add(effect.write()).add(effect.revision()).add(effect.isOtherwise() ? 1 : 0));
    }
}
