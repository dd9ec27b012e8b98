/**
 * The rules by which a run is judged.
 *
 * <p>{@link io.raftkv.simulation.model.LogReader} turns the committed entries of all groups into
 * one {@link io.raftkv.simulation.model.Timeline} of a plain map. That order is only a claim of the
 * cluster. Every reply must fit it, and every change in it must have a cause. So a wrong claim
 * fails the run, and no search for an order is needed.
 */
package io.raftkv.simulation.model;
