import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.instrumentation.grpc.v1_6.GrpcTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.testing.FakeRaftKv;

/** A program that prints the spans of a write with two retries, if its own span is their parent. */
public final class Traced {
  public static void main(String[] arguments) {
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    var tracing = SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans));
    OpenTelemetry openTelemetry =
        OpenTelemetrySdk.builder().setTracerProvider(tracing.build()).build();
    Span parent = openTelemetry.getTracer("program").spanBuilder("request").startSpan();
    try (FakeRaftKv store = FakeRaftKv.start()) {
      RaftKvClientBuilder builder = store.clientBuilder();
      builder.interceptors(GrpcTelemetry.create(openTelemetry).createClientInterceptor());
      try (RaftKvClient client = builder.build();
          Scope scope = parent.makeCurrent()) {
        store.failNext(2);
        client.put("a", "1");
      }
    }
    System.out.println(
        spans.getFinishedSpanItems().stream()
            .filter(span -> span.getParentSpanId().equals(parent.getSpanContext().getSpanId()))
            .map(span -> span.getName() + " " + span.getStatus().getStatusCode())
            .toList());
  }
}
