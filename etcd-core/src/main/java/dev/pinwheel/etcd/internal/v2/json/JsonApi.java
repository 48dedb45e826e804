package dev.pinwheel.etcd.internal.v2.json;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.RequestBody;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Encodes requests and decodes responses for all v2 APIs except keys. They all exchange JSON objects, and report errors
 * as an HTTP status with a message.
 */
public record JsonApi(JsonFactory json, Refusal refusal) {

    /** Converts an error response into an exception. */
    @FunctionalInterface
    public interface Refusal {
        /**
         * Creates the exception.
         *
         * @throws UnreadableResponseException if this API never returns that error
         */
        EtcdException of(String call, int status, String reason, URI endpoint) throws UnreadableResponseException;
    }

    /** A call whose response is a JSON object. */
    public <T> ApiCall<T> operation(Request request, JsonObject.Reader<JsonObject, T> reader) {
        return new ApiCall<>(request, (sent, answer) -> reader.read(objectIn(sent, answer)));
    }

    /** A call whose response has no result. */
    public ApiCall<Void> operation(Request request) {
        return new ApiCall<>(request, this::nothing);
    }

    /** Parses the body of a successful response. Throws for an error response. */
    public JsonObject objectIn(Request request, Response answer) throws UnreadableResponseException {
        requireSuccess(request, answer);
        return JsonObject.parse(json, answer.body());
    }

    @SuppressWarnings("NullAway") // null is the only value of Void.
    private Void nothing(Request request, Response answer) throws UnreadableResponseException {
        requireSuccess(request, answer);
        return null;
    }

    /** Throws unless the response has a 2xx status. */
    public void requireSuccess(Request request, Response answer) throws UnreadableResponseException {
        if (answer.status() >= 400) {
            String reason = ErrorBody.parse(json, answer.body())
                    .map(ErrorBody::message)
                    .orElseThrow(() -> new UnreadableResponseException("a body that is not valid etcd JSON"));
            throw refusal.of(request.toString(), answer.status(), reason, answer.endpoint());
        }
        if (answer.status() < 200 || answer.status() >= 300) {
            throw new UnreadableResponseException("a status that etcd does not use");
        }
    }

    /** Writes an object. */
    public RequestBody body(Consumer<JsonGenerator> fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = json.createGenerator(ObjectWriteContext.empty(), bytes)) {
            generator.writeStartObject();
            fields.accept(generator);
            generator.writeEndObject();
        }
        return RequestBody.json(bytes.toByteArray());
    }

    /** Writes a field whose value is an array of strings. */
    public static void writeTexts(JsonGenerator generator, String name, Iterable<String> texts) {
        generator.writeArrayPropertyStart(name);
        texts.forEach(generator::writeString);
        generator.writeEndArray();
    }
}
