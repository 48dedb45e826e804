package dev.pinwheel.etcd.transport.jdk.fuzz;

import static dev.pinwheel.etcd.transport.jdk.fuzz.StrictServer.require;

import dev.pinwheel.etcd.spi.Headers;
import java.nio.ByteBuffer;
import java.util.List;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.hpack.HpackDecoder;
import org.eclipse.jetty.http2.hpack.HpackException;

/** Decodes request headers with Jetty's HPACK decoder, and checks them. */
final class RequestHeaders {
    private final HpackDecoder decoder = new HpackDecoder(1 << 20, System::nanoTime);
    private int limit = 4_096;
    private boolean mustShrink;

    /** Applies an HPACK table size limit that the client has acknowledged. */
    void limit(int bytes) {
        mustShrink |= Math.min(bytes, 4_096) < Math.min(limit, 4_096);
        limit = bytes;
        decoder.setMaxTableCapacity(bytes);
    }

    /** Decodes and checks a header block, and returns the call that sent it. */
    Call decode(byte[] block, List<Call> calls) {
        require(!mustShrink || (block[0] & 0xe0) == 0x20, "the block after a smaller limit starts with a new size");
        mustShrink = false;
        MetaData.Request request;
        try {
            request = (MetaData.Request) decoder.decode(ByteBuffer.wrap(block));
        } catch (HpackException refused) {
            throw new AssertionError("Jetty refuses the header block", refused);
        }
        Call call = calls.get(Integer.parseInt(request.getHttpURI().getPath().substring(1)));
        Headers headers = new Headers(request.getHttpFields().stream()
                .map(field -> new Headers.Field(field.getLowerCaseName(), field.getValue()))
                .toList());
        require(request.getMethod().equals("POST"), "the method is the request's");
        require(request.getHttpURI().toURI().equals(call.request.uri()), "the URI is the request's");
        require(headers.equals(call.request.headers()), "the headers are the request's");
        return call;
    }
}
