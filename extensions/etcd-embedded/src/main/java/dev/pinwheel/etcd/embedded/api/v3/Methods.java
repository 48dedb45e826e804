package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The gRPC methods that one member serves, keyed by full name, such as {@code etcdserverpb.KV/Put}. */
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

    /** Handles a unary call. */
    @FunctionalInterface
    interface Unary {
        CompletableFuture<Content> answer(Call call, ProtoMessage request) throws RequestException;
    }

    /** Receives the messages of the client. Exceptions end the call. */
    interface Messages {
        void receive(ProtoMessage message) throws RequestException;

        /** Returns whether incoming messages must be queued. Call {@link Call#becomeIdle} when no longer busy. */
        default boolean isBusy() {
            return false;
        }

        /** Called when the client half-closes the call. */
        void finish();
    }

    /** Returns a builder for registering a service's methods. */
    Service service(String name) {
        return new Service(name);
    }

    Optional<Method> find(String name) {
        return Optional.ofNullable(methods.get(name));
    }

    boolean hasService(String name) {
        return methods.keySet().stream().anyMatch(method -> method.startsWith(name + "/"));
    }

    /** Registers the methods of one service. */
    final class Service {
        private final String name;

        private Service(String name) {
            this.name = name;
        }

        Service unary(String method, Unary unary) {
            return single(method, (call, request) -> call.await(unary.answer(call, request), call::respond));
        }

        /** Registers a method that takes a single request. {@code action} is responsible for sending the responses. */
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
