package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;

/** Buffers one line, terminated by LF or CRLF. */
final class LineBuffer {
    private final StringBuilder text = new StringBuilder();

    /** Reads bytes up to the end of the line, and returns whether the line is complete. */
    boolean append(ByteBuffer in) {
        while (in.hasRemaining()) {
            char next = (char) (in.get() & 0xff);
            text.append(next);
            if (next == '\n') {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of bytes, including the line terminator. */
    int size() {
        return text.length();
    }

    /** Returns the length of the line so far, excluding the terminator. */
    int length() {
        int length = text.length();
        length -= length > 0 && text.charAt(length - 1) == '\n' ? 1 : 0;
        return length - (length > 0 && text.charAt(length - 1) == '\r' ? 1 : 0);
    }

    /** Returns the line without its terminator, and clears the buffer. */
    String next() {
        String line = text.substring(0, length());
        text.setLength(0);
        return line;
    }
}
