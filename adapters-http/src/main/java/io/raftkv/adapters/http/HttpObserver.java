package io.raftkv.adapters.http;

/**
 * An observer of finished HTTP requests, for metrics. Called on I/O threads: must not block or
 * throw.
 */
@FunctionalInterface
public interface HttpObserver {
  /**
   * Reports a finished request.
   *
   * @param method a method of the API, or {@code OTHER}, as for a head that cannot be parsed
   * @param endpointTemplate the route, such as {@code /keys/{key}}, or {@code unmatched} for an
   *     unknown path
   * @param nanos the time from the parsed head to the response's last byte
   * @param requestBytes the bytes of the request body that were read
   * @param responseBytes the bytes of the response body
   */
  void request(
      String method,
      String endpointTemplate,
      int status,
      long nanos,
      long requestBytes,
      long responseBytes);
}
