package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.request.Headers;

/** The response of a member to one request. */
sealed interface Response permits Response.Ready, PendingResponse {

    /** Returns this response with one more header. */
    Response with(String name, String value);

    /** A response whose status and headers are ready to send. */
    sealed interface Ready extends Response permits FullResponse, EventStream {
        int status();

        Headers headers();

        @Override
        Ready with(String name, String value);
    }
}
