package dev.pinwheel.etcd.tck;

import dev.pinwheel.etcd.tck.chapter.AddressChapter;
import dev.pinwheel.etcd.tck.chapter.CancelChapter;
import dev.pinwheel.etcd.tck.chapter.CancelRaceChapter;
import dev.pinwheel.etcd.tck.chapter.CloseChapter;
import dev.pinwheel.etcd.tck.chapter.ConcurrentFailuresChapter;
import dev.pinwheel.etcd.tck.chapter.DemandChapter;
import dev.pinwheel.etcd.tck.chapter.EarlyEndChapter;
import dev.pinwheel.etcd.tck.chapter.FailureChapter;
import org.junit.jupiter.api.Nested;

/**
 * The chapters about demand, cancelling, closing, failures and addresses. They run on each protocol of the transport.
 */
abstract class EachProtocolChapters {

    @Nested
    class Demand extends DemandChapter {}

    @Nested
    class Cancel extends CancelChapter {}

    @Nested
    class CancelRace extends CancelRaceChapter {}

    @Nested
    class EarlyEnd extends EarlyEndChapter {}

    @Nested
    class Close extends CloseChapter {}

    @Nested
    class Failure extends FailureChapter {}

    @Nested
    class Crowd extends ConcurrentFailuresChapter {}

    @Nested
    class Address extends AddressChapter {}
}
