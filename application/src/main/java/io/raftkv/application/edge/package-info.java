/**
 * Code that all APIs share. {@link io.raftkv.application.edge.UseCases} is what they serve, and
 * every request passes the {@link io.raftkv.application.edge.AdmissionControl}. The rest converts
 * addresses, request ids, cursors and names.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.edge;
