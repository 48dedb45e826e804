package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.api.CommonName;
import dev.pinwheel.etcd.embedded.control.RequestJournal;
import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v2.KeysException;
import dev.pinwheel.etcd.embedded.wire.server.ServerConnection;
import dev.pinwheel.etcd.embedded.wire.server.ServerRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Records the requests of one member in the journal, without credentials. */
record RequestRecorder(String member, RequestJournal journal) {
    private static final int BYTES_PER_RECORD = 256;
    private static final Pattern SCHEME_AND_HOST = Pattern.compile("(?i)^https?://[^/?]*");

    Request record(ServerRequest received, ServerConnection connection) {
        // Strip the scheme and host, because a proxy may send an absolute URL as the request target.
        String target = SCHEME_AND_HOST.matcher(received.target()).replaceFirst("");
        Optional<String> contentType = received.headers().first("Content-Type");
        Bytes body = Bytes.of(received.bodyBytes());
        Bytes form = target.startsWith(KeysApi.PATH) ? body : Bytes.EMPTY;
        Request recorded = new Request(received.method(), target, contentType, Optional.empty(), form);
        RequestRecord record = journal.received(
                received.headers(),
                () -> decoded(recorded),
                BYTES_PER_RECORD + target.length() + form.octets().length());
        return new Request(
                received.method(),
                target,
                contentType,
                received.headers().first("Authorization"),
                connection.clientCertificate().flatMap(CommonName::of),
                body,
                received.bodyError(),
                record);
    }

    private ReceivedRequest decoded(Request request) {
        return new ReceivedRequest(member, request.method(), path(request), parameters(request));
    }

    private static String path(Request request) {
        try {
            return new Bytes(PercentEncoding.decodePath(request.rawPath())).toString();
        } catch (MalformedInputException malformed) {
            return request.rawPath();
        }
    }

    private static Map<String, String> parameters(Request request) {
        Map<String, String> parameters = new HashMap<>();
        try {
            Form.of(request).values().forEach((name, value) -> {
                if (!name.equalsIgnoreCase("password")) {
                    parameters.put(new Bytes(name).toString(), new Bytes(value).toString());
                }
            });
        } catch (KeysException unreadable) {
            // Record no parameters, because the member cannot parse them either.
        }
        return parameters;
    }
}
