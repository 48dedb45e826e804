package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.wire.http2.Preface;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Detects the client's HTTP version: from ALPN with TLS, or from its first bytes in cleartext. */
final class VersionNegotiation implements Session {
    static final String HTTP_2 = "h2";
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final Connection connection;
    private final boolean hasTls;
    private final Supplier<Session> http1;
    private final Supplier<Session> http2;
    private ByteBuffer unread = EMPTY;
    private @Nullable Session chosen;

    VersionNegotiation(Connection connection, boolean hasTls, Supplier<Session> http1, Supplier<Session> http2) {
        this.connection = connection;
        this.hasTls = hasTls;
        this.http1 = http1;
        this.http2 = http2;
    }

    @Override
    public void receive(ByteBuffer in) {
        if (chosen != null) {
            chosen.receive(in);
            return;
        }
        ByteBuffer all = ByteBuffer.allocate(unread.remaining() + in.remaining())
                .put(unread)
                .put(in)
                .flip();
        boolean mayBeHttp2 = !hasTls || connection.applicationProtocol().equals(HTTP_2);
        boolean startsWithPreface = mayBeHttp2 && Preface.isStartedBy(all);
        if (startsWithPreface && all.remaining() < Preface.LENGTH) {
            unread = all;
        } else if (startsWithPreface) {
            choose(http2).receive(all.position(Preface.LENGTH));
        } else if (hasTls && mayBeHttp2) {
            connection.close();
        } else {
            choose(http1).receive(all);
        }
    }

    @Override
    public void endInput() {
        Session session = chosen;
        if (session == null) {
            ByteBuffer rest = unread;
            session = choose(http1);
            session.receive(rest);
        }
        session.endInput();
    }

    @Override
    public boolean isFull() {
        return chosen != null && chosen.isFull();
    }

    @Override
    public void proceed() {
        if (chosen != null) {
            chosen.proceed();
        }
    }

    @Override
    public void flush() {
        if (chosen != null) {
            chosen.flush();
        }
    }

    @Override
    public void goAway() {
        if (chosen != null) {
            chosen.goAway();
        } else {
            connection.close();
        }
    }

    @Override
    public void end() {
        if (chosen != null) {
            chosen.end();
        }
    }

    private Session choose(Supplier<Session> version) {
        Session session = version.get();
        chosen = session;
        unread = EMPTY;
        return session;
    }
}
