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
 * Writes requests and reads responses for all parts of etcd but the keys: they use JSON objects, and refuse with a
 * status and a message.
 */
public record JsonApi(JsonFactory json, Refusal refusal) {

    /** Makes an exception of a refusal. */
    @FunctionalInterface
    public interface Refusal {
        /**
         * Makes the exception.
         *
         * @throws UnreadableResponseException if this part of etcd does not refuse like that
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

    /** Reads the object of a success, and throws a refusal. */
    public JsonObject objectIn(Request request, Response answer) throws UnreadableResponseException {
        requireSuccess(request, answer);
        return JsonObject.parse(json, answer.body());
    }

    @SuppressWarnings("NullAway") // There is no other Void.
    private Void nothing(Request request, Response answer) throws UnreadableResponseException {
        requireSuccess(request, answer);
        return null;
    }

    /** Throws a refusal. */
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

    /** Writes a field that is a list of texts. */
    public static void writeTexts(JsonGenerator generator, String name, Iterable<String> texts) {
        generator.writeArrayPropertyStart(name);
        texts.forEach(generator::writeString);
        generator.writeEndArray();
    }
}
