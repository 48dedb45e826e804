package dev.pinwheel.etcd.internal.v3.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.v3.admin.Auth.Permission;
import dev.pinwheel.etcd.v3.admin.Maintenance.Alarm;
import dev.pinwheel.etcd.v3.admin.Members.Member;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks our auth, membership and maintenance messages against protobuf-java. */
class AdminMessagesTest {
    private static final String HEADER = "header { cluster_id: 1 member_id: 2 revision: 3 raft_term: 4 } ";

    interface Decoder {
        Object decode(byte[] message) throws MalformedMessageException;
    }

    static Stream<Arguments> requests() {
        List<String> urls = List.of("http://a:1", "http://b:2");
        KeyRange prefix = KeyRange.prefix("a/");
        return Stream.of(
                arguments("AuthenticateRequest", "name: 'u' password: 'p'", authenticate()),
                arguments("AuthUserAddRequest", "name: 'u' password: 'p'", AuthMessages.texts("u", "p")),
                arguments(
                        "AuthUserAddRequest",
                        "name: 'u' options { no_password: true }",
                        AuthMessages.userWithoutPassword("u")),
                arguments("AuthUserGetRequest", "name: 'u'", AuthMessages.texts("u")),
                arguments("AuthUserDeleteRequest", "name: 'u'", AuthMessages.texts("u")),
                arguments("AuthUserChangePasswordRequest", "name: 'u' password: 'p'", AuthMessages.texts("u", "p")),
                arguments("AuthUserGrantRoleRequest", "user: 'u' role: 'r'", AuthMessages.texts("u", "r")),
                arguments("AuthUserRevokeRoleRequest", "name: 'u' role: 'r'", AuthMessages.texts("u", "r")),
                arguments("AuthRoleAddRequest", "name: 'r'", AuthMessages.texts("r")),
                arguments("AuthRoleGetRequest", "role: 'r'", AuthMessages.texts("r")),
                arguments("AuthRoleDeleteRequest", "role: 'r'", AuthMessages.texts("r")),
                arguments(
                        "AuthRoleGrantPermissionRequest",
                        "name: 'r' perm { permType: READWRITE key: 'a/' range_end: 'a0' }",
                        AuthMessages.grant("r", PermissionType.READ_WRITE, prefix)),
                arguments(
                        "AuthRoleGrantPermissionRequest",
                        "name: 'r' perm { permType: WRITE key: 'a' }",
                        AuthMessages.grant("r", PermissionType.WRITE, KeyRange.key("a"))),
                arguments(
                        "AuthRoleRevokePermissionRequest",
                        "role: 'r' key: '\\000' range_end: '\\000'",
                        AuthMessages.revoke("r", KeyRange.all())),
                arguments(
                        "MemberAddRequest",
                        "peerURLs: 'http://a:1' peerURLs: 'http://b:2' isLearner: true",
                        ClusterMessages.add(urls, true)),
                arguments(
                        "MemberUpdateRequest",
                        "ID: 18446744073709551615 peerURLs: 'http://a:1' peerURLs: 'http://b:2'",
                        ClusterMessages.update(-1, urls)),
                arguments("MemberRemoveRequest", "ID: 7", ClusterMessages.member(7)),
                arguments("MemberPromoteRequest", "ID: 7", ClusterMessages.member(7)),
                arguments("MoveLeaderRequest", "targetID: 7", ClusterMessages.member(7)),
                arguments(
                        "DowngradeRequest",
                        "action: VALIDATE version: '3.3.0'",
                        MaintenanceMessages.validateDowngrade("3.3.0")),
                arguments("AlarmRequest", "", MaintenanceMessages.empty()),
                arguments(
                        "AlarmRequest",
                        "action: DEACTIVATE memberID: 7 alarm: CORRUPT",
                        MaintenanceMessages.disarm(7, Alarm.Type.CORRUPT)));
    }

    private static byte[] authenticate() {
        return AuthMessages.authenticate(new Credentials("u", "p"));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void request_isReadAsItWasWritten(String type, String expected, byte[] request)
            throws InvalidProtocolBufferException, ParseException {
        assertThat(Reference.request(type, request)).isEqualTo(message(type, expected));
    }

    static Stream<Arguments> responses() {
        return Stream.of(
                response("AuthUserListResponse", "users: 'a' users: 'b'", AuthMessages::names, List.of("a", "b")),
                response("AuthUserGetResponse", "roles: 'a'", AuthMessages::names, List.of("a")),
                response("AuthRoleListResponse", "roles: 'a'", AuthMessages::names, List.of("a")),
                response("AuthStatusResponse", "enabled: true authRevision: 7", AuthMessages::revision, 7L),
                response(
                        "AuthRoleGetResponse",
                        "perm { key: 'a' } perm { permType: WRITE key: 'a/' range_end: 'a0' }"
                                + " perm { permType: READWRITE key: 'b' range_end: '\\000' }",
                        AuthMessages::permissions,
                        List.of(
                                new Permission(PermissionType.READ, KeyRange.key("a")),
                                new Permission(PermissionType.WRITE, KeyRange.prefix("a/")),
                                new Permission(
                                        PermissionType.READ_WRITE, new KeyRange(Bytes.utf8("b"), Bytes.utf8(""))))),
                response( // etcd reports this permission for the root role.
                        "AuthRoleGetResponse",
                        "perm { permType: READWRITE range_end: '\\000' }",
                        AuthMessages::permissions,
                        List.of(new Permission(PermissionType.READ_WRITE, KeyRange.all()))),
                response(
                        "MemberAddResponse",
                        "member { ID: 10 peerURLs: 'http://a:1' } members { ID: 11 }",
                        ClusterMessages::added,
                        Member.of("a", "", List.of(URI.create("http://a:1")), List.of(), false)),
                response(
                        "AlarmResponse",
                        "alarms { memberID: 10 alarm: NOSPACE } alarms { alarm: CORRUPT }",
                        MaintenanceMessages::alarms,
                        List.of(new Alarm("a", Alarm.Type.NO_SPACE), new Alarm("0", Alarm.Type.CORRUPT))),
                response(
                        "SnapshotResponse",
                        "remaining_bytes: 7 blob: 'abc' version: '3.6'",
                        MaintenanceMessages::snapshotPart,
                        new SnapshotPart(7, ByteBuffer.wrap(new byte[] {'a', 'b', 'c'}))));
    }

    private static Arguments response(String type, String content, Decoder decoder, Object expected) {
        return arguments(type, content, decoder, expected);
    }

    @ParameterizedTest
    @MethodSource("responses")
    void responseFromProtobufJava_isDecoded(String type, String content, Decoder decoder, Object expected)
            throws ParseException, MalformedMessageException {
        byte[] message = message(type, HEADER + content).toByteArray();
        assertThat(decoder.decode(message)).isEqualTo(expected);
        for (int length = 0; length < message.length; length++) {
            try {
                decoder.decode(Arrays.copyOf(message, length));
            } catch (MalformedMessageException incomplete) {
                assertThat(incomplete).hasMessageNotContaining("\n");
            }
        }
    }

    @Test // E7
    void unknownConstants_areMalformed() {
        assertMalformed("AlarmResponse", "alarms { memberID: 10 }", MaintenanceMessages::alarms, "type: 0");
        assertMalformed("AuthRoleGetResponse", "perm { key: 'b' range_end: 'a' }", AuthMessages::permissions, "range");
    }

    private static void assertMalformed(String type, String content, Decoder decoder, String reason) {
        assertThatThrownBy(() -> decoder.decode(message(type, content).toByteArray()))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining(reason);
    }

    private static DynamicMessage message(String type, String content) throws ParseException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(Reference.type(type));
        TextFormat.merge(content, message);
        return message.build();
    }
}
