package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.tck.exchange.ExchangeScript.Step;
import java.util.ArrayList;
import java.util.List;

/** Describes the script of an exchange in one line. */
final class ScriptText {
    private ScriptText() {}

    static String of(ExchangeScript script) {
        List<String> parts = new ArrayList<>();
        if (script.isRefused()) {
            parts.add("refused connect");
        }
        if (script.body() instanceof ExchangeScript.WholeBody whole) {
            parts.add("body of " + whole.bytes());
        } else if (script.body() instanceof ExchangeScript.OpenBody open) {
            parts.add("open body, each callback sends " + open.bytesInSignal());
        }
        parts.add(script.framing().name());
        if (script.listener().microsInOnHeaders() > 0) {
            parts.add("slow onHeaders");
        }
        if (script.listener().demandInOnData() > 0) {
            parts.add("onData requests " + script.listener().demandInOnData());
        }
        return String.join(", ", parts) + " "
                + script.steps().stream().map(ScriptText::describe).toList();
    }

    private static String describe(Step step) {
        if (step instanceof ExchangeScript.Write write) {
            return (write.flush() ? "server writes " : "server buffers ") + write.bytes();
        }
        if (step instanceof ExchangeScript.EndResponse last) {
            return last.end().name();
        }
        if (step instanceof ExchangeScript.Request demand) {
            return "request " + (demand.chunks() == Long.MAX_VALUE ? "all" : String.valueOf(demand.chunks()));
        }
        if (step instanceof ExchangeScript.Send send) {
            return "send " + send.bytes();
        }
        if (step instanceof ExchangeScript.Pause pause) {
            return "pause " + pause.micros() / 1_000.0 + " ms";
        }
        if (step instanceof ExchangeScript.AwaitHead) {
            return "await headers";
        }
        return step instanceof ExchangeScript.Cancel ? "cancel" : "close transport";
    }
}
