/** The routes that show an operator why a store is slow or full. */
package io.raftkv.adapters.http.routes.diagnosis;
