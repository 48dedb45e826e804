package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.internal.protocol.MemberUrls;
import dev.pinwheel.etcd.v3.admin.Members.Member;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes messages for etcd's {@code Cluster} service. Requests include the gRPC length prefix. */
public final class ClusterMessages {
    private ClusterMessages() {}

    /** Encodes a {@code MemberList} request. Since etcd 3.5, a linearizable list requires a quorum. */
    public static byte[] memberList(boolean linearizable) {
        return new ProtoWriter().flag(1, linearizable).toGrpcMessage();
    }

    /** Encodes a {@code MemberAdd} request. */
    public static byte[] add(List<String> peerUrls, boolean isLearner) {
        ProtoWriter request = new ProtoWriter();
        peerUrls.forEach(url -> request.text(1, url));
        return request.flag(2, isLearner).toGrpcMessage();
    }

    /** Encodes a {@code MemberUpdate} request. */
    public static byte[] update(long id, List<String> peerUrls) {
        ProtoWriter request = new ProtoWriter().number(1, id);
        peerUrls.forEach(url -> request.text(2, url));
        return request.toGrpcMessage();
    }

    /** Encodes a {@code MemberRemove}, {@code MemberPromote} or {@code MoveLeader} request. */
    public static byte[] member(long id) {
        return new ProtoWriter().number(1, id).toGrpcMessage();
    }

    /** Decodes the new member from a {@code MemberAdd} response. */
    public static Member added(byte[] message) throws MalformedMessageException {
        // The new member is in field 2, like the members in a MemberList response.
        List<Member> members = members(message);
        if (members.isEmpty()) {
            throw new MalformedMessageException("the response has no member");
        }
        return members.get(0);
    }

    /** Decodes a {@code MemberList} response, and skips malformed URLs without reporting them. */
    public static List<Member> members(byte[] message) throws MalformedMessageException {
        return members(message, new MemberUrls());
    }

    /** Decodes a {@code MemberList} response. {@code urls} collects the malformed URLs. */
    public static List<Member> members(byte[] message, MemberUrls urls) throws MalformedMessageException {
        return List.copyOf(ProtoReader.repeated(message, 2, field -> member(field.message(), urls)));
    }

    private static Member member(ProtoReader reader, MemberUrls urls) throws MalformedMessageException {
        String id = "0";
        String name = "";
        List<String> peerUrls = new ArrayList<>();
        List<String> clientUrls = new ArrayList<>();
        boolean isLearner = false;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> id = Long.toHexString(reader.number());
                case 2 -> name = reader.text();
                case 3 -> peerUrls.add(reader.text());
                case 4 -> clientUrls.add(reader.text());
                case 5 -> isLearner = reader.flag();
                default -> reader.skip();
            }
        }
        return Member.of(id, name, urls.parse(id, peerUrls), urls.parse(id, clientUrls), isLearner);
    }
}
