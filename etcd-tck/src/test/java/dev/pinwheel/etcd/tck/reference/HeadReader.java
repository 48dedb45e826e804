package dev.pinwheel.etcd.tck.reference;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads HTTP/1.1 lines and header blocks, and enforces a size limit on them. */
final class HeadReader {
    private static final int MAX_HEAD = 65_536;
    private static final Pattern STATUS_LINE = Pattern.compile("(HTTP/1\\.[01]) ([1-9]\\d\\d)( .*)?");

    private final InputStream in;
    private final Flaws flaws;
    private boolean endedWithinLine;

    HeadReader(InputStream in, Flaws flaws) {
        this.in = in;
        this.flaws = flaws;
    }

    /** Reads the status line and headers of the final response, skipping any 1xx responses (T3.2). */
    ResponseHead read() throws IOException {
        ResponseHead head = readAny();
        while (head.status() < 200) {
            if (head.status() == 101) {
                throw new MalformedResponse("switching protocols, which was not requested");
            }
            if (flaws.has(Flaw.SIGNALS_INTERIM_HEADS)) {
                return head;
            }
            head = readAny();
        }
        return head;
    }

    private ResponseHead readAny() throws IOException {
        Matcher status = STATUS_LINE.matcher(readLine(MAX_HEAD));
        if (!status.matches()) {
            throw new MalformedResponse("no status line");
        }
        try {
            Headers fields = readFields(Flaw.TAKES_HALF_A_HEAD);
            return new ResponseHead(Integer.parseInt(status.group(2)), status.group(1), fields);
        } catch (EOFException half) {
            throw flaws.has(Flaw.CALLS_HALF_A_HEAD_MALFORMED) ? new MalformedResponse("half a head") : half;
        }
    }

    /**
     * Reads a block of headers or trailers.
     *
     * @param takingHalf if the transport has this flaw, a truncated block is accepted
     */
    Headers readFields(Flaw takingHalf) throws IOException {
        List<Headers.Field> fields = new ArrayList<>();
        int left = MAX_HEAD;
        for (String line = readFieldLine(left, takingHalf); !line.isEmpty(); line = readFieldLine(left, takingHalf)) {
            left -= line.length();
            fields.add(field(line));
        }
        return new Headers(fields);
    }

    private String readFieldLine(int limit, Flaw takingHalf) throws IOException {
        try {
            return readLine(limit);
        } catch (EOFException half) {
            if (flaws.has(takingHalf) || endedWithinLine) {
                return "";
            }
            throw half;
        }
    }

    private static Headers.Field field(String line) throws MalformedResponse {
        int colon = line.indexOf(':');
        try {
            return new Headers.Field(
                    line.substring(0, Math.max(colon, 0)),
                    line.substring(colon + 1).strip());
        } catch (IllegalArgumentException malformed) {
            throw new MalformedResponse("malformed header field");
        }
    }

    /** Reads a line of bounded length, and strips its terminator. */
    String readLine(int limit) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (line.size() >= limit) {
                throw new MalformedResponse("a line or a head without end");
            }
            if (b < 0) {
                endedWithinLine = line.size() > 0 && flaws.has(Flaw.TAKES_HALF_A_LINE);
                if (!endedWithinLine) {
                    throw new EOFException("end of stream");
                }
                break;
            }
            line.write(b);
        }
        return line.toString(ISO_8859_1).stripTrailing();
    }
}
