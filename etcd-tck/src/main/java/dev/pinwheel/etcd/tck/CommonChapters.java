package dev.pinwheel.etcd.tck;

import dev.pinwheel.etcd.tck.chapter.BodyChapter;
import dev.pinwheel.etcd.tck.chapter.ConnectionChapter;
import dev.pinwheel.etcd.tck.chapter.DelayChapter;
import dev.pinwheel.etcd.tck.chapter.HeadChapter;
import dev.pinwheel.etcd.tck.chapter.HostNameChapter;
import dev.pinwheel.etcd.tck.chapter.IsolationChapter;
import dev.pinwheel.etcd.tck.chapter.ListenerErrorChapter;
import dev.pinwheel.etcd.tck.chapter.LogChapter;
import dev.pinwheel.etcd.tck.chapter.ReuseChapter;
import dev.pinwheel.etcd.tck.chapter.TlsChapter;
import dev.pinwheel.etcd.tck.chapter.TruncationChapter;
import dev.pinwheel.etcd.tck.chapter.WireChapter;
import org.junit.jupiter.api.Nested;

/** The chapters that run twice: with {@code execute}, and with {@code executeOnCaller}. */
abstract class CommonChapters extends EachProtocolChapters {

    @Nested
    class HostName extends HostNameChapter {}

    @Nested
    class Log extends LogChapter {}

    @Nested
    class ListenerError extends ListenerErrorChapter {}

    @Nested
    class Head extends HeadChapter {}

    @Nested
    class Body extends BodyChapter {}

    @Nested
    class Truncation extends TruncationChapter {}

    @Nested
    class Reuse extends ReuseChapter {}

    @Nested
    class Tls extends TlsChapter {}

    @Nested
    class Isolation extends IsolationChapter {}

    @Nested
    class Wire extends WireChapter {}

    @Nested
    class Delay extends DelayChapter {}

    @Nested
    class Connection extends ConnectionChapter {}
}
