package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.fault.Fault;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Applies steps to a cluster. */
final class FaultInjector {
    private final EmbeddedEtcd cluster;
    private final Set<EmbeddedMember> killed = new HashSet<>();
    private final Set<EmbeddedMember> paused = new HashSet<>();

    FaultInjector(EmbeddedEtcd cluster) {
        this.cluster = cluster;
    }

    void apply(Step step) {
        switch (step) {
            case Step.FailNext next ->
                cluster.faults().next(next.requests()).on(member(next.member())).inject(next.fault().fault);
            case Step.FailNextAnywhere next ->
                cluster.faults().next(next.requests()).inject(next.fault().fault);
            case Step.Isolate isolate -> member(isolate.member()).isolate();
            case Step.ResetConnections reset -> resetIfRunning(member(reset.member()));
            case Step.Refuse refuse ->
                cluster.faults().always().on(member(refuse.member())).inject(Fault.refuse());
            case Step.KillOrRestart kill -> killOrRestart(member(kill.member()));
            case Step.PauseOrResume pause -> pauseOrResume(member(pause.member()));
            case Step.Repair _ -> {
                cluster.faults().clear();
                List.copyOf(killed).forEach(this::killOrRestart);
                List.copyOf(paused).forEach(this::pauseOrResume);
                cluster.heal();
            }
            case Step.Calls _ -> {}
        }
    }

    private void resetIfRunning(EmbeddedMember member) {
        if (!killed.contains(member) && !paused.contains(member)) {
            member.resetConnections();
        }
    }

    private void killOrRestart(EmbeddedMember member) {
        if (killed.remove(member)) {
            member.restart();
        } else {
            paused.remove(member);
            killed.add(member);
            member.kill();
        }
    }

    private void pauseOrResume(EmbeddedMember member) {
        if (paused.remove(member)) {
            member.resume();
        } else if (!killed.contains(member)) {
            paused.add(member);
            member.pause();
        }
    }

    private EmbeddedMember member(int number) {
        return cluster.members().get(number);
    }
}
