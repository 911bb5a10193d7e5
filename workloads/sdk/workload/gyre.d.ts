// The types of gyre.js, for ES modules and CommonJS. docs/reference/workload-programs.md describes all methods.

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json | undefined };

/** The interval in which an operation took effect, in seconds. The end is null if the outcome is unknown. */
export type Time = readonly [start: number, end: number | null];

/** An operation as the model gets it. `result` is absent if the outcome is unknown, and `time` needs `timed`. */
export type Performed<Op, Result = Json> = Op & { result?: Result; time: Time };

/** An operation of the history. */
export type Recorded<Op, Result = Json> = Op & { index: number; client: number; node: string; time: Time; final: boolean } & (
  | { outcome: 'ok'; result: Result }
  | { outcome: 'fail' | 'unknown'; result?: undefined; error: string }
);

/** An event of the run. docs/reference/properties.md describes the fields. Times are in seconds. */
export type Event<Body = { type: string; [name: string]: Json }, Op = { f: string }, Result = Json> = { index: number; time: number } & (
  | { kind: 'send' | 'receive'; node: string; from: string; to: string; id: number; body: Body }
  | { kind: 'drop'; node: string; from: string; to: string; id: number; body: Body; reason: string }
  | { kind: 'request'; node: string; from: string; to: string; id: number; port: number; protocol: string; request: string;
      request_headers: Record<string, string>; request_body: string; response: string; response_headers: Record<string, string>;
      response_body: string; parameters: Json[][]; rows: Json[][]; outcome: string; connection: number; received: number | null;
      end: number }
  | { kind: 'log' | 'exit'; node: string; text: string }
  | { kind: 'start'; node: string }
  | { kind: 'fault'; node: null; body: { f: string; [name: string]: Json } }
  | { kind: 'operation'; node: string | null;
      op: Op & { outcome: 'ok' | 'fail' | 'unknown'; result?: Result; error?: Json; client: number; time: Time; final: boolean } }
);

/** As the expected result of `step`: every result is allowed. */
export declare const ANY: unique symbol;

/** Throw it in `invoke` if the operation did not take effect and never will. */
export declare class Fail extends Error {}

/** A Fail that means that the system is down, such as HTTP 503. The recovery check does not accept it. */
export declare class Unavailable extends Fail {}

/** Throw it in a check, with the operations of the history or the events that prove the violation. */
export declare class Violation extends Error {
  constructor(message: string, ...ops: { index: number }[]);
}

/** The only source of randomness for `generate`. Shrinking moves each draw towards its first possible value. */
export interface Draw<Op extends { f: string } = { f: string; [name: string]: Json }, Result = Json> {
  /** Unique for each operation, and unchanged by shrinking. */
  readonly index: number;
  /** Includes both bounds. */
  integer(low: number, high: number): number;
  /** Half of all seeds prefer some options to others. */
  choice<T>(options: readonly T[]): T;
  boolean(): boolean;
  /** Takes pairs of a whole weight and an option. */
  weighted<T>(pairs: readonly (readonly [weight: number, option: T])[]): T;
  /** Has `low` to `high` results of `element`. */
  list<T>(low: number, high: number, element: () => T): T[];
  /** Mostly short. May be empty, or have quotes, control characters, non-ASCII, or up to `longest` (1000) code points. */
  text(longest?: number): string;
  /** An earlier successful operation with that `f`, or null if there is none yet. */
  earlier<F extends Op['f']>(f: F): (Op & { f: F; result: Result }) | null;
}

/** The next state of the model, and the expected result. */
export type Step<State, Result = Json> = [state: State, expected: Result | typeof ANY];

/** Define `generate`, `invoke`, and any of the other methods. Operations, states and results must be JSON values. */
export declare class Workload<Op extends { f: string } = { f: string; [name: string]: Json }, State = Json, Result = Json> {
  /** The model's first state, for each key. */
  initial: State;
  /** Whether `step` gets `op.time`, for `elapsed`. */
  timed: boolean;
  /** Whether a client lives through an unknown outcome. Set it to test a library that reconnects. */
  keepClients: boolean;
  /** Operations to invoke on each node after the system has recovered. */
  final: readonly Op[];
  /** The name of a built-in checker. */
  checker: string | null;
  checkerOptions: { [name: string]: Json } | null;
  /** The nodes that clients use. Inside the simulation, gyre fills it in if it is empty. */
  nodes: readonly string[];
  /** Codes of errors of `invoke`, or of their causes, that count as Fail: 'ECONNREFUSED'. */
  definite: readonly string[];
  /** The kinds of events that `checkEvents` gets. Empty: all. */
  eventKinds: readonly string[];
  /** The services that `checkEvents` is about: 'db', 'app->db:5432'. Empty: all. */
  eventServices: readonly string[];
  /** A sweep passes only if some seed counts each of these. */
  requiredLabels: readonly string[];

  generate?(draw: Draw<Op, Result>): Op;
  invoke?(node: string, op: Op): Result | Promise<Result>;
  step?(state: State, op: Performed<Op, Result>): Step<State, Result>;
  check?(history: Recorded<Op, Result>[]): void;
  checkFinal?(history: Recorded<Op, Result>[], op: Recorded<Op, Result> & { outcome: 'ok' }): void;
  checkEvents?(events: Event<unknown, Op, Result>[]): void;
  setup?(node: string): unknown;
  connect?(node: string): unknown;
  closeClient?(): unknown;

  /** For `step`, if the system is free to pick any of the options. gyre tries all of them. */
  choose<T>(options: readonly T[]): T;
  /** For `step`: whether `seconds` have passed between two `op.time`. gyre tries both if both are possible. */
  elapsed(since: Time, now: Time, seconds: number): boolean;
}

/** For `generate` and checks: counts this case. A sweep shows the count of each label, and its share of seeds. */
export declare function label(name: string): void;

/** Serves gyre's requests. Call it at the end of your program, with your subclass of Workload. */
export declare function main<Op extends { f: string }, State, Result>(workload: new () => Workload<Op, State, Result>): void;

/** For test runners: runs `gyre sweep OPTIONS`, and rejects with the shrunk report of the first bad seed. */
export declare function sweep(...options: (string | number)[]): Promise<void>;

/** For test runners: replays a seed file or a directory of them, and rejects with the report unless gyre exits with 0. */
export declare function replay(path: string, ...options: (string | number)[]): Promise<void>;
