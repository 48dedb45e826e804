package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcListener;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * Delivers a client's messages to a service in order, queuing them until the member is ready and the service is idle.
 */
final class CallListener implements GrpcListener {
    private static final int MAX_WAITING_BYTES = 16 << 20;
    /** The estimated memory overhead of a queued message, in bytes. */
    private static final int OVERHEAD = 128;

    private final Call call;
    private final FaultyCall faults;
    private final V3Member member;
    private final Methods.Method method;
    private final CallRecorder recorder;
    private final Queue<Input> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private Optional<Methods.Messages> service = Optional.empty();

    CallListener(Call call, FaultyCall faults, V3Member member, Methods.Method method, CallRecorder recorder) {
        this.call = call;
        this.faults = faults;
        this.member = member;
        this.method = method;
        this.recorder = recorder;
    }

    /** A queued client message or half-close. */
    private record Input(int size, Runnable action) {}

    /** Opens the call. A member that has just started defers this until it has found a leader. */
    void start() {
        call.onIdle(this::passOn);
        if (member.replica().isReady()) {
            open();
        } else {
            member.replica().whenReady(() -> call.schedule(Duration.ZERO, this::open));
        }
    }

    @Override
    public void message(byte[] message) {
        add(new Input(message.length + OVERHEAD, () -> receive(message)));
    }

    @Override
    public void halfClosed() {
        add(new Input(OVERHEAD, () -> service.ifPresent(Methods.Messages::finish)));
    }

    @Override
    public void cancelled() {
        faults.ended();
        call.ended();
    }

    private void open() {
        if (call.requiresLeader() && member.replica().leader().isEmpty()) {
            call.fail(new RequestException(RequestError.NO_LEADER));
            return;
        }
        service = Optional.of(method.open(call));
        passOn();
    }

    private void add(Input input) {
        waiting.add(input);
        waitingBytes += input.size();
        passOn();
        if (waitingBytes > MAX_WAITING_BYTES) {
            waiting.clear();
            call.fail(EtcdError.exception(
                    GrpcStatus.RESOURCE_EXHAUSTED,
                    "too many messages of this call wait; read the responses before sending more"));
        }
    }

    private void passOn() {
        while (!waiting.isEmpty() && service.filter(open -> !open.isBusy()).isPresent()) {
            Input next = waiting.remove();
            waitingBytes -= next.size();
            call.run(next.action());
        }
    }

    private void receive(byte[] message) {
        if (faults.rejectsBatch()) {
            return;
        }
        RequestRecord record = recorder.record(call.method(), message);
        call.received(record, message.length);
        if (faults.failsInstead(record, message)) {
            return;
        }
        try {
            Learners.check(member, call.method(), message);
            service.orElseThrow().receive(new ProtoMessage(message));
        } catch (RequestException refused) {
            call.fail(refused);
        }
    }
}
