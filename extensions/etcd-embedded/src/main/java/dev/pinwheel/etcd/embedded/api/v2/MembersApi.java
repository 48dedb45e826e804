package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.cluster.Replica;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.cluster.members.MembershipException;
import dev.pinwheel.etcd.embedded.cluster.members.PeerUrls;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Serves {@code /v2/members} and {@code /v2/machines}. */
final class MembersApi {
    static final String PATH = "/v2/members";

    private static final Pattern ID = Pattern.compile("0*[0-9a-fA-F]{1,16}");
    private static final int CHANGES_OF_REMOVAL = 2;

    private final V2Cluster cluster;
    private final Membership members;
    private final Replica replica;
    private final LongConsumer onRemoval;

    MembersApi(V2Cluster cluster, Replica replica, LongConsumer onRemoval) {
        this.cluster = cluster;
        this.replica = replica;
        this.members = cluster.members();
        this.onRemoval = onRemoval;
    }

    Response machines(Request request, String path) {
        return FullResponse.text(
                200,
                members.all().stream()
                        .flatMap(member -> member.clientUrls().stream())
                        .sorted()
                        .collect(Collectors.joining(", ")));
    }

    Response respond(Request request, String path) {
        if (request.method().equals("GET")) {
            return withClusterId(read(path));
        }
        if (!cluster.accounts().isAdministrator(Credentials.of(request))) {
            return AuthApi.insufficientCredentials();
        }
        if (request.method().equals("POST")) {
            return withClusterId(withPeerUrls(request, this::add));
        }
        boolean hasId = path.length() > PATH.length() + 1;
        return withClusterId(
                hasId
                        ? changeMember(request, path.substring(PATH.length() + 1))
                        : FullResponse.plainError(405, "Method Not Allowed"));
    }

    private FullResponse read(String path) {
        return switch (path) {
            case PATH, PATH + "/" -> {
                JsonWriter json = new JsonWriter().open('{').name("members").open('[');
                members.all().forEach(member -> write(member, json));
                yield FullResponse.json(200, json.close(']').close('}') + "\n");
            }
            case PATH + "/leader" ->
                replica.leader()
                        .flatMap(members::find)
                        .map(leader -> FullResponse.json(200, text(leader)))
                        .orElseGet(() -> FullResponse.message(503, "During election"));
            default -> FullResponse.message(404, "Not found");
        };
    }

    private Response changeMember(Request request, String hexId) {
        if (!ID.matcher(hexId).matches()) {
            return FullResponse.message(404, "No such member: " + hexId);
        }
        long id = Long.parseUnsignedLong(hexId, 16);
        return request.method().equals("DELETE") ? remove(id) : withPeerUrls(request, urls -> update(id, urls));
    }

    private static Response withPeerUrls(Request request, Function<List<String>, Response> change) {
        String contentType = request.contentType().orElse("");
        int semicolon = contentType.indexOf(';');
        String type = semicolon < 0
                ? contentType
                : contentType.substring(0, semicolon).strip().toLowerCase(Locale.ROOT);
        if (!type.equals("application/json")) {
            return FullResponse.message(415, "Bad Content-Type " + type + ", accept application/json");
        }
        if (request.bodyError().isPresent()) {
            return FullResponse.message(400, request.bodyError().get());
        }
        try {
            Json json = JsonReader.only(request.body());
            List<String> urls = json.field("peerURLs").texts().orElse(List.of());
            Optional<String> error = PeerUrls.error(urls);
            return error.isPresent() ? FullResponse.message(400, error.get()) : change.apply(PeerUrls.normalized(urls));
        } catch (MalformedInputException malformed) {
            return FullResponse.message(400, malformed.message());
        }
    }

    private Response add(List<String> urls) {
        if (replica.leader().isEmpty() || !replica.isFullyConnected()) {
            return internalError();
        }
        return change(count -> {
            Member member = members.add(urls, cluster.clock().instant());
            count.accept(1);
            return FullResponse.json(201, text(member));
        });
    }

    private Response update(long id, List<String> urls) {
        if (members.hasRemoved(id)) {
            return internalError();
        }
        return change(count -> {
            members.update(id, urls);
            count.accept(1);
            return FullResponse.empty(204);
        });
    }

    private Response remove(long id) {
        if (!replica.canRemove(id)) {
            return internalError();
        }
        return change(count -> {
            members.remove(id);
            count.accept(CHANGES_OF_REMOVAL);
            onRemoval.accept(id);
            return FullResponse.empty(204);
        });
    }

    private Response change(Replica.SharedChange<FullResponse, MembershipException> change) {
        try {
            Optional<FullResponse> response = replica.change(change);
            return response.isPresent()
                    ? response.get()
                    : PendingResponse.timeout(cluster.requestTimeout(), internalError());
        } catch (MembershipException refused) {
            return FullResponse.message(refused.status(), refused.message());
        }
    }

    private static FullResponse internalError() {
        return FullResponse.message(500, "Internal Server Error");
    }

    private static String text(Member member) {
        JsonWriter json = new JsonWriter();
        write(member, json);
        return json + "\n";
    }

    private static void write(Member member, JsonWriter json) {
        json.open('{').name("id").text(member.hexId()).name("name").text(member.name());
        json.name("peerURLs").open('[');
        member.peerUrls().forEach(json::text);
        json.close(']').name("clientURLs").open('[');
        member.clientUrls().forEach(json::text);
        json.close(']').close('}');
    }

    private Response withClusterId(Response response) {
        return response.with("X-Etcd-Cluster-Id", cluster.hexId());
    }
}
