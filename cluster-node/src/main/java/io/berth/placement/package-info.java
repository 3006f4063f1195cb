/**
 * The rules of the placement state machine, which decide on which sandbox a call runs and which
 * call waits. The same log entries give the same decisions on every node, because this package uses
 * no clock, thread, I/O, logging or floating point. One thread feeds it.
 *
 * <p>Entries come in through {@link io.berth.placement.PlacementStateMachine}, and decisions leave
 * through {@link io.berth.placement.PlacementOutput}. The subpackages hold the state, its
 * snapshots, the messages, and the views for operators. The rules reach each other through {@code
 * PlacementCore}. By subject, they are:
 *
 * <ul>
 *   <li>Each entry and its bounded work: {@code LogEntries}, {@code Deadlines}, {@code Sweeps},
 *       {@code StepBudget}, {@code DigestWalk}.
 *   <li>Clients and calls: {@code ClientSessions}, {@code RequestHandler}, {@code ResponseCache},
 *       {@code Invocations}.
 *   <li>Limits: {@code ConcurrencyLimits}, {@code MemoryQuotas}, {@code ScaleUpBudget}.
 *   <li>Queues and fairness: {@code QueueScheduler}, {@code CapacityQueue}, {@code
 *       DeficitRoundRobin}, {@code FairShares}, {@code WaitReason}, {@code WorkConservation}.
 *   <li>Bookings: {@code Bookings}, {@code Recalls}.
 *   <li>Starting sandboxes: {@code ColdStarts}, {@code WorkerChoice} and its policies, {@code
 *       StartFailures}, {@code ProvisionedConcurrency}.
 *   <li>Using and stopping sandboxes: {@code Sandboxes}, {@code WarmPool}, {@code SharedSandboxes},
 *       {@code KeepAlive}, {@code Eviction}.
 *   <li>CPU load: {@code WorkerLoads}, {@code CpuGate}, {@code Rebalancer}.
 *   <li>Workers: {@code WorkerSessions}, {@code WorkerCommands}, {@code WorkerEventHandler}, {@code
 *       WorkerReports}, {@code WorkerDrains}.
 *   <li>Functions: {@code FunctionService}, {@code Versions}, {@code Aliases}, {@code Servers}.
 *   <li>Operators: {@code Operators}, {@code ClusterPolicy}, {@code ClusterEpochs}, {@code
 *       InvocationQueries}.
 * </ul>
 *
 * <p>{@code assert} states an invariant where it must hold, with a constant message. Tests and the
 * simulation enable assertions, and nodes do not, so an assertion must have no effect.
 */
package io.berth.placement;
