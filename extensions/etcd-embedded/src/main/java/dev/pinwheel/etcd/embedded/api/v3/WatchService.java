package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.StatusException;
import dev.pinwheel.etcd.embedded.cluster.WatchStream;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Event;
import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.WatchMessage;
import dev.pinwheel.etcd.embedded.state.v3.WatchRequest;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements etcd's Watch service. */
final class WatchService {
    private static final Bytes FIRST_KEY = new Bytes("\0");
    private static final int NO_PUT = 0;
    private static final int NO_DELETE = 1;
    private static final Map<Integer, String> CODES =
            Map.of(3, "InvalidArgument", 7, "PermissionDenied", 16, "Unauthenticated");

    private final V3Member member;

    WatchService(V3Member member) {
        this.member = member;
    }

    void addTo(Methods methods) {
        methods.service("etcdserverpb.Watch").stream("Watch", Stream::new);
    }

    /** One stream with any number of watches. */
    private final class Stream implements Methods.Messages {
        private final Call call;
        private final WatchStream watches = member.store().watch();

        Stream(Call call) {
            this.call = call;
            call.onEnd(watches::close);
            watches.onMessages(() -> call.schedule(Duration.ZERO, this::sendAll));
            LeaderCheck.start(call, member);
            notifyProgressLater();
        }

        @Override
        public void receive(ProtoMessage message) {
            switch (message.oneOf(1, 3)) {
                case 1 -> create(decode(message.message(1)));
                case 2 -> watches.cancel(message.message(2).number(1));
                case 3 -> watches.reportProgress();
                default -> {}
            }
        }

        @Override
        public boolean isBusy() {
            return call.isCongested();
        }

        /** Like etcd, keeps the watches open after the client half-closes. */
        @Override
        public void finish() {}

        private void create(WatchRequest request) {
            if (request.startRevision() < 0 && member.isAtLeast(EtcdVersion.V3_5)) {
                watches.refuse(RequestError.COMPACTED.text());
                return;
            }
            try {
                call.access().requireRead(request.key(), request.rangeEnd());
                watches.create(request);
            } catch (StatusException refused) {
                watches.refuse(reason(refused.status()));
            }
        }

        private void sendAll() {
            while (!call.isCongested()) {
                Optional<WatchMessage> next = watches.take();
                if (next.isEmpty()) {
                    return;
                }
                call.send(encode(next.get()));
            }
            call.whenReady(() -> {
                call.becomeIdle();
                sendAll();
            });
        }

        private void notifyProgressLater() {
            call.schedule(member.cluster().progressInterval(), () -> {
                watches.notifyProgress();
                notifyProgressLater();
            });
        }
    }

    private static WatchRequest decode(ProtoMessage message) {
        Bytes key = message.bytes(1);
        List<Integer> filters = message.choices(5);
        return new WatchRequest(
                key.isEmpty() ? FIRST_KEY : key,
                message.bytes(2),
                message.number(3),
                message.number(7),
                filters.contains(NO_PUT),
                filters.contains(NO_DELETE),
                message.flag(6),
                message.flag(4),
                message.flag(8));
    }

    private Content encode(WatchMessage watch) {
        return message -> {
            message.message(1, member.header(watch.revision()))
                    .number(2, watch.watchId())
                    .flag(3, watch.isCreated())
                    .flag(4, watch.isCanceled())
                    .number(5, watch.compactRevision())
                    .text(6, watch.cancelReason())
                    .flag(7, watch.isFragment());
            watch.events().forEach(event -> message.message(11, encode(event)));
        };
    }

    private static Content encode(Event event) {
        return message -> {
            message.flag(1, event.isDeletion()).message(2, KvResponses.keyValue(event.keyValue()));
            event.previous().ifPresent(previous -> message.message(3, KvResponses.keyValue(previous)));
        };
    }

    private static String reason(GrpcStatus status) {
        return "rpc error: code = " + CODES.getOrDefault(status.code(), "Unknown") + " desc = " + status.message();
    }
}
