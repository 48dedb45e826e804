package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.auth.AccessCheck;
import dev.pinwheel.etcd.embedded.cluster.Applied;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.state.v3.LeaseRevocation;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Grants, renews and revokes leases. */
final class LeaseService {
    private final V3Member member;
    private final GuardedStore store;

    LeaseService(V3Member member, GuardedStore store) {
        this.member = member;
        this.store = store;
    }

    void addTo(Methods methods) {
        methods
                .service("etcdserverpb.Lease")
                .unary("LeaseGrant", this::grant)
                .unary("LeaseRevoke", this::revoke)
                .unary("LeaseTimeToLive", this::timeToLive)
                .unary("LeaseLeases", this::leases)
                .stream("LeaseKeepAlive", KeepAlive::new);
    }

    private CompletableFuture<Content> grant(Call call, ProtoMessage request) throws RequestException {
        requireIdentity(call);
        return store.execute(call, new LeaseGrant(request.number(2), request.number(1)))
                .thenApply(applied -> message -> message.message(1, member.header(applied.position()))
                        .number(2, applied.result().id())
                        .number(3, applied.result().ttl()));
    }

    private CompletableFuture<Content> revoke(Call call, ProtoMessage request) throws RequestException {
        long id = request.number(1);
        requireIdentity(call);
        return store.execute(call, new LeaseRevocation(id))
                .thenApply(applied -> message -> message.message(1, member.header(applied.position())));
    }

    private CompletableFuture<Content> timeToLive(Call call, ProtoMessage request) {
        long id = request.number(1);
        boolean wantsKeys = request.flag(2);
        requireIdentity(call);
        if (wantsKeys && member.isAtLeast(EtcdVersion.V3_5)) {
            store.requireRead(call.access(), id);
        }
        return member.store().timeToLive(id, wantsKeys).thenApply(applied -> message -> {
            message.message(1, member.header(applied.position()))
                    .number(2, applied.result().id())
                    .number(3, applied.result().ttl())
                    .number(4, applied.result().grantedTtl());
            applied.result().keys().forEach(key -> message.item(5, key));
        });
    }

    private CompletableFuture<Content> leases(Call call, ProtoMessage request) {
        Applied<List<Long>> leases = member.store().leases();
        if (member.isAtLeast(EtcdVersion.V3_5)) {
            AccessCheck access = call.access();
            access.requireIdentity();
            leases.result().forEach(id -> store.requireRead(access, id));
        }
        return CompletableFuture.completedFuture(message -> {
            message.message(1, member.header(leases.position()));
            leases.result().forEach(id -> message.message(2, lease -> lease.number(1, id)));
        });
    }

    /**
     * In etcd 3.5 and later, requires an authenticated caller. Older versions only check permissions on the lease's
     * keys.
     */
    private void requireIdentity(Call call) {
        if (member.isAtLeast(EtcdVersion.V3_5)) {
            call.access().requireIdentity();
        }
    }

    /** Handles a keep-alive stream, processing one renewal at a time as etcd does. */
    private final class KeepAlive implements Methods.Messages {
        private final Call call;
        private boolean renews;

        KeepAlive(Call call) {
            this.call = call;
            LeaderCheck.start(call, member);
        }

        @Override
        public boolean isBusy() {
            return renews;
        }

        @Override
        public void receive(ProtoMessage request) {
            long id = request.number(1);
            if (member.isAtLeast(EtcdVersion.V3_5)) {
                AccessCheck access = call.access();
                access.requireIdentity();
                store.requireWrite(access, id);
            }
            renews = true;
            Content header = member.header();
            call.await(member.store().renew(id), applied -> {
                call.send(message -> message.message(1, header).number(2, id).number(3, applied.result()));
                renews = false;
                call.becomeIdle();
            });
        }

        @Override
        public void finish() {
            call.end();
        }
    }
}
