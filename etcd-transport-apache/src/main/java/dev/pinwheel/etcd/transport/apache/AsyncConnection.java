package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.HttpConnection;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.config.CharCodingConfig;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.BasicHttpTransportMetrics;
import org.apache.hc.core5.http.impl.Http1StreamListener;
import org.apache.hc.core5.http.impl.nio.ChunkDecoder;
import org.apache.hc.core5.http.impl.nio.ClientHttp1IOEventHandler;
import org.apache.hc.core5.http.impl.nio.ClientHttp1StreamDuplexer;
import org.apache.hc.core5.http.impl.nio.DefaultHttpRequestWriterFactory;
import org.apache.hc.core5.http.impl.nio.DefaultHttpResponseParserFactory;
import org.apache.hc.core5.http.nio.ContentDecoder;
import org.apache.hc.core5.http.nio.NHttpMessageParser;
import org.apache.hc.core5.http.nio.SessionInputBuffer;
import org.apache.hc.core5.http.protocol.HttpProcessorBuilder;
import org.apache.hc.core5.reactor.IOEventHandler;
import org.apache.hc.core5.reactor.IOSession;
import org.apache.hc.core5.reactor.ProtocolIOSession;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous HTTP/1.1 connection that rejects truncated responses and unsolicited bytes.
 *
 * <p>HttpCore treats EOF as the end of the headers or of the last chunk, so a truncated response looks complete. It
 * also keeps any bytes that follow a response, and parses them as the start of the next one.
 */
final class AsyncConnection extends ClientHttp1StreamDuplexer {
    private static final Http1Config LIMITS = NativeClient.http1();

    private AsyncConnection(ProtocolIOSession session, Heads heads) {
        super(
                session,
                HttpProcessorBuilder.create().build(),
                LIMITS,
                CharCodingConfig.DEFAULT,
                null,
                heads,
                DefaultHttpRequestWriterFactory.INSTANCE.create(),
                null,
                null,
                heads);
    }

    /** Returns the handler for a new session. Unlike HttpClient's own, it logs no headers (T1.6). */
    static IOEventHandler on(ProtocolIOSession session) {
        return new ClientHttp1IOEventHandler(new AsyncConnection(session, new Heads())) {
            @Override
            public void connected(IOSession ready) throws IOException {
                IoStep.runGuarded(() -> super.connected(ready));
            }

            @Override
            public void inputReady(IOSession ready, @Nullable ByteBuffer source) throws IOException {
                IoStep.runGuarded(() -> super.inputReady(ready, source));
            }

            @Override
            public void outputReady(IOSession ready) throws IOException {
                IoStep.runGuarded(() -> super.outputReady(ready));
            }
        };
    }

    @Override
    protected ContentDecoder createContentDecoder(
            long length, ReadableByteChannel channel, SessionInputBuffer buffer, BasicHttpTransportMetrics metrics)
            throws HttpException {
        return length == ContentLengthStrategy.CHUNKED
                ? new WholeChunks(channel, buffer, metrics)
                : super.createContentDecoder(length, channel, buffer, metrics);
    }

    private static final class Heads implements NHttpMessageParser<HttpResponse>, Http1StreamListener {
        private final NHttpMessageParser<HttpResponse> parser = new DefaultHttpResponseParserFactory(LIMITS).create();
        private boolean expected;
        private boolean begun;

        @Override
        public @Nullable HttpResponse parse(SessionInputBuffer input, boolean endOfStream)
                throws IOException, HttpException {
            if (input.hasData() && !expected) {
                throw new IOException("the server sent unsolicited data");
            }
            begun |= input.hasData();
            HttpResponse head = parser.parse(input, false);
            if (head == null && begun && endOfStream) {
                throw new ConnectionClosedException("the connection closed before the response headers were complete");
            }
            return head;
        }

        @Override
        public void reset() {
            begun = false;
            parser.reset();
        }

        @Override
        public void onRequestHead(HttpConnection connection, HttpRequest request) {
            expected = true;
        }

        @Override
        public void onResponseHead(HttpConnection connection, HttpResponse response) {
            expected = response.getCode() < HttpStatus.SC_OK;
        }

        @Override
        public void onExchangeComplete(HttpConnection connection, boolean keepAlive) {
            // Nothing to do: onResponseHead() has cleared the flag.
        }
    }

    private static final class WholeChunks extends ChunkDecoder {
        private boolean ended;

        WholeChunks(ReadableByteChannel channel, SessionInputBuffer buffer, BasicHttpTransportMetrics metrics) {
            super(channel, buffer, LIMITS, metrics);
        }

        @Override
        protected int fillBufferFromChannel() throws IOException {
            int count = super.fillBufferFromChannel();
            ended = count < 0;
            return Math.max(0, count);
        }

        @Override
        public int read(ByteBuffer destination) throws IOException {
            int count = super.read(destination);
            if (count == 0 && ended && !isCompleted()) {
                throw new ConnectionClosedException("the connection closed before the last chunk of the response");
            }
            return count;
        }
    }
}
