package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.cluster.members.MembershipException;
import dev.pinwheel.etcd.embedded.cluster.members.PeerUrls;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Lists and changes the members. */
final class ClusterService {
    private static final Map<MembershipException.Reason, EtcdError> ERRORS = Map.of(
            MembershipException.Reason.QUORUM_AT_RISK, EtcdError.MEMBERS_NOT_STARTED,
            MembershipException.Reason.ID_IN_USE, EtcdError.MEMBER_EXISTS,
            MembershipException.Reason.URL_IN_USE, EtcdError.PEER_URL_EXISTS,
            MembershipException.Reason.TOO_MANY_LEARNERS, EtcdError.TOO_MANY_LEARNERS,
            MembershipException.Reason.NOT_A_LEARNER, EtcdError.MEMBER_NOT_LEARNER,
            MembershipException.Reason.LEARNER_NOT_READY, EtcdError.LEARNER_NOT_READY,
            MembershipException.Reason.UNKNOWN_MEMBER, EtcdError.MEMBER_NOT_FOUND,
            MembershipException.Reason.REMOVED_MEMBER, EtcdError.MEMBER_NOT_FOUND);

    private final V3Member member;
    private final Membership members;
    private final SharedChanges changes;
    private final LongConsumer onRemoval;

    ClusterService(V3Member member, SharedChanges changes, LongConsumer onRemoval) {
        this.member = member;
        this.members = member.cluster().members();
        this.changes = changes;
        this.onRemoval = onRemoval;
    }

    /** A membership change. Returns the added member, if any. */
    private interface Change {
        Optional<Member> apply() throws MembershipException;
    }

    void addTo(Methods methods) {
        methods.service("etcdserverpb.Cluster")
                .unary("MemberList", this::list)
                .unary("MemberAdd", this::add)
                .unary("MemberRemove", this::remove)
                .unary("MemberUpdate", this::update)
                .unary("MemberPromote", (call, request) -> {
                    long id = request.number(1);
                    return change(call, () -> {
                        members.promote(id);
                        return Optional.empty();
                    });
                });
    }

    private CompletableFuture<Content> list(Call call, ProtoMessage request) {
        boolean isLinearizable = request.flag(1);
        if (!member.isAtLeast(EtcdVersion.V3_5)) {
            return CompletableFuture.completedFuture(response(Optional.empty()));
        }
        call.access().requireIdentity();
        return isLinearizable
                ? changes.readLinearizable(call, () -> response(Optional.empty()))
                : CompletableFuture.completedFuture(response(Optional.empty()));
    }

    private CompletableFuture<Content> add(Call call, ProtoMessage request) {
        List<String> urls = valid(request.texts(1));
        boolean isLearner = request.flag(2);
        Instant now = member.cluster().clock().instant();
        return change(call, () -> {
            if (member.replica().leader().isEmpty() || !member.replica().isFullyConnected()) {
                throw EtcdError.UNHEALTHY_CLUSTER.exception();
            }
            return Optional.of(isLearner ? members.addLearner(urls, now) : members.add(urls, now));
        });
    }

    private CompletableFuture<Content> remove(Call call, ProtoMessage request) {
        long id = request.number(1);
        return change(call, () -> {
            if (members.find(id).isPresent()
                    && members.canRemove(id)
                    && !member.replica().canRemove(id)) {
                throw EtcdError.UNHEALTHY_CLUSTER.exception();
            }
            members.remove(id);
            onRemoval.accept(id);
            return Optional.empty();
        });
    }

    private CompletableFuture<Content> update(Call call, ProtoMessage request) {
        long id = request.number(1);
        // Unlike real etcd, reject invalid URLs. A real cluster accepts them, and then its members fail.
        List<String> urls = valid(request.texts(2));
        return change(call, () -> {
            members.update(id, urls);
            if (!member.isAtLeast(EtcdVersion.V3_5)) {
                members.hideLearner(id); // Imitates a bug in etcd 3.4.
            }
            return Optional.empty();
        });
    }

    private CompletableFuture<Content> change(Call call, Change change) {
        call.access().requireRoot();
        return changes.apply(call, () -> {
            try {
                return response(change.apply());
            } catch (MembershipException refused) {
                throw Optional.ofNullable(ERRORS.get(refused.reason()))
                        .orElseThrow()
                        .exception();
            }
        });
    }

    /** Builds a response with the added member, if any, followed by the member list. The header has no revision. */
    private Content response(Optional<Member> added) {
        List<Member> all = members.all();
        return response -> {
            response.message(1, member.header(0));
            added.ifPresent(one -> response.message(2, encode(one)));
            all.forEach(one -> response.message(added.isPresent() ? 3 : 2, encode(one)));
        };
    }

    private static Content encode(Member member) {
        return message -> {
            message.number(1, member.id()).text(2, member.name());
            member.peerUrls().forEach(url -> message.item(3, url));
            member.clientUrls().forEach(url -> message.item(4, url));
            message.flag(5, member.isLearner());
        };
    }

    private static List<String> valid(List<String> urls) {
        if (PeerUrls.error(urls).isPresent()) {
            throw EtcdError.INVALID_MEMBER_URLS.exception();
        }
        return PeerUrls.normalized(urls);
    }
}
