/**
 * The framed protocol between nodes, over TCP or TLS. The sender's own thread writes a frame, and
 * the thread that reads a frame also handles it.
 *
 * <pre>
 * connection := "RKVLINK1" (from the node that connects)  TLS, if it is configured
 *               frame* (both ways; the first one, from the node that listens, is a hello)
 * frame      := length:u32 (of the rest)  kind:u8  id:u64  payload
 * </pre>
 *
 * <p>A node that also allows plain connections calls with TLS first, and again without if that is
 * refused. Its port takes a caller for one without TLS if nothing follows the first eight bytes.
 *
 * <p>A response has the id of its request. All numbers are big-endian.
 */
package io.raftkv.adapters.raft.link;
