package dev.pinwheel.etcd.internal.v2;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.MemberUrls;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.RequestBody;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.v2.json.JsonApi;
import dev.pinwheel.etcd.internal.v2.json.JsonObject;
import dev.pinwheel.etcd.internal.v2.json.Utf8;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v2.members.MembersException;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.json.JsonFactory;

/** Builds the requests of the members API and parses their responses. Does no I/O. Thread-safe. */
public record MembersOperations(JsonApi api) {
    private static final String PATH = "/v2/members";
    private static final Pattern ID = Pattern.compile("[0-9a-fA-F]{1,16}");

    /** Reports etcd's errors as {@link MembersException}. */
    public MembersOperations(JsonFactory json) {
        this(new JsonApi(json, MembersException::new));
    }

    /** All members. */
    public ApiCall<List<Member>> list() {
        return api.operation(Request.read(PATH), MembersOperations::members);
    }

    /** The leader. */
    public ApiCall<Member> leader() {
        return api.operation(Request.read(PATH + "/leader"), MembersOperations::member);
    }

    /** Adds a member. */
    public ApiCall<Member> add(String... peerUrls) {
        return api.operation(Request.write("POST", PATH, body(peerUrls)), MembersOperations::member);
    }

    /** Changes the peer URLs of a member. */
    public ApiCall<Void> update(String id, String... peerUrls) {
        return api.operation(Request.write("PUT", pathOf(id), body(peerUrls)));
    }

    /** Removes a member. */
    public ApiCall<Void> remove(String id) {
        return api.operation(Request.write("DELETE", pathOf(id), null));
    }

    private static String pathOf(String id) {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException("id must be a member ID of up to 16 hexadecimal digits: \""
                    + ServerText.printable(id) + "\". Use list() to find the ID for a member's name");
        }
        return PATH + "/" + id;
    }

    private RequestBody body(String... peerUrls) {
        if (peerUrls.length == 0) {
            throw new IllegalArgumentException(
                    "peerUrls must not be empty. Pass a URL such as \"http://10.0.0.4:2380\"");
        }
        List<String> urls = List.of(peerUrls);
        for (String url : urls) {
            if (url.isBlank() || Utf8.length("peerUrl", url) == 0) {
                throw new IllegalArgumentException(
                        "peerUrls must not contain a blank URL. Pass a URL such as \"http://10.0.0.4:2380\"");
            }
        }
        return api.body(json -> JsonApi.writeTexts(json, "peerURLs", urls));
    }

    private static List<Member> members(JsonObject response) throws UnreadableResponseException {
        MemberUrls urls = new MemberUrls();
        List<Member> members = response.objects("members", member -> member(member, urls));
        urls.reportSkipped();
        return members;
    }

    private static Member member(JsonObject response) throws UnreadableResponseException {
        MemberUrls urls = new MemberUrls();
        Member member = member(response, urls);
        urls.reportSkipped();
        return member;
    }

    private static Member member(JsonObject member, MemberUrls urls) throws UnreadableResponseException {
        String id = member.text("id");
        return new Member(
                id,
                member.text("name"),
                urls.parse(id, member.texts("peerURLs")),
                urls.parse(id, member.texts("clientURLs")));
    }
}
