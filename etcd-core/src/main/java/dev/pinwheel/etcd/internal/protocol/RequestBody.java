package dev.pinwheel.etcd.internal.protocol;

/**
 * The body of a request.
 *
 * @param contentType the media type; etcd ignores a form or JSON body without it
 * @param bytes the whole body, which can be empty; must not be changed
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and copying the body would slow down every write.
public record RequestBody(String contentType, byte[] bytes) {

    /** An encoded form. */
    public static RequestBody form(byte[] encoded) {
        return new RequestBody("application/x-www-form-urlencoded", encoded);
    }

    /** JSON in UTF-8. */
    public static RequestBody json(byte[] text) {
        return new RequestBody("application/json", text);
    }

    /** Shows only the size, because the bytes can hold secrets (E9). */
    @Override
    public String toString() {
        return bytes.length + " bytes of " + contentType;
    }
}
