package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The methods that one member serves, by the name in the request, such as {@code etcdserverpb.KV/Put}. */
final class Methods {
    private final EtcdVersion version;
    private final Map<String, Method> methods = new HashMap<>();

    Methods(EtcdVersion version) {
        this.version = version;
    }

    /** Opens a call. */
    @FunctionalInterface
    interface Method {
        Messages open(Call call);
    }

    /** Answers a call with one request and one response. */
    @FunctionalInterface
    interface Unary {
        CompletableFuture<Content> answer(Call call, ProtoMessage request) throws RequestException;
    }

    /** Receives the messages of the client. Exceptions end the call. */
    interface Messages {
        void receive(ProtoMessage message) throws RequestException;

        /** Returns whether messages have to wait. Ends with {@link Call#becomeIdle}. */
        default boolean isBusy() {
            return false;
        }

        /** Handles the end of the client's messages. */
        void finish();
    }

    /** Adds the methods of a service. */
    Service service(String name) {
        return new Service(name);
    }

    Optional<Method> find(String name) {
        return Optional.ofNullable(methods.get(name));
    }

    boolean hasService(String name) {
        return methods.keySet().stream().anyMatch(method -> method.startsWith(name + "/"));
    }

    /** One service. */
    final class Service {
        private final String name;

        private Service(String name) {
            this.name = name;
        }

        Service unary(String method, Unary unary) {
            return single(method, (call, request) -> call.await(unary.answer(call, request), call::respond));
        }

        /** Adds a method with one request, which sends its responses by itself. */
        Service single(String method, SingleRequest.Action action) {
            return stream(method, call -> new SingleRequest(call, action));
        }

        Service unarySince(EtcdVersion first, String method, Unary unary) {
            return version.isAtLeast(first) ? unary(method, unary) : this;
        }

        Service singleSince(EtcdVersion first, String method, SingleRequest.Action action) {
            return version.isAtLeast(first) ? single(method, action) : this;
        }

        Service stream(String method, Method opening) {
            methods.put(name + "/" + method, opening);
            return this;
        }
    }
}
