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
        switch (script.body()) {
            case ExchangeScript.WholeBody whole -> parts.add("body of " + whole.bytes());
            case ExchangeScript.OpenBody open -> parts.add("open body, each callback sends " + open.bytesInSignal());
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
        return switch (step) {
            case ExchangeScript.Write(var bytes, var flush) -> (flush ? "server writes " : "server buffers ") + bytes;
            case ExchangeScript.EndResponse(var end) -> end.name();
            case ExchangeScript.Request(var chunks) ->
                "request " + (chunks == Long.MAX_VALUE ? "all" : String.valueOf(chunks));
            case ExchangeScript.Send(var bytes) -> "send " + bytes;
            case ExchangeScript.Pause(var micros) -> "pause " + micros / 1_000.0 + " ms";
            case ExchangeScript.AwaitHead _ -> "await headers";
            case ExchangeScript.Cancel _ -> "cancel";
            case ExchangeScript.Close _ -> "close transport";
        };
    }
}
