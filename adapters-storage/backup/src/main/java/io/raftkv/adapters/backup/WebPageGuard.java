package io.raftkv.adapters.backup;

import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpResponse;

/** A check that refuses web pages, which the SDK would take for empty successes. */
final class WebPageGuard implements ExecutionInterceptor {
  static final String NO_S3 = "the endpoint does not answer as S3 does; check its host and port";

  @Override
  public void afterTransmission(Context.AfterTransmission call, ExecutionAttributes attributes) {
    SdkHttpResponse response = call.httpResponse();
    if (response.isSuccessful()
        && response.firstMatchingHeader("ETag").isEmpty() // an object may have any type
        && response.firstMatchingHeader("Content-Type").orElse("").startsWith("text/html")) {
      throw SdkClientException.create(NO_S3);
    }
  }
}
