// The types of the admin API for the console's JSDoc. They derive from openapi.yaml, so a route,
// parameter or field that the document lacks fails the type check.

import type { components, paths } from './openapi.js';

type Json<T> = T extends { content: { 'application/json': infer Body } } ? Body : never;
type Operation<M extends Api.Method, P extends keyof paths> = NonNullable<paths[P][M]>;
type Parameters<O> = O extends { parameters: infer All } ? Omit<All, 'header' | 'cookie'> : never;
type Body<O> = O extends { requestBody?: infer B } ? { body?: Json<NonNullable<B>> } : unknown;

declare global {
  /** A schema of the document, by name. */
  type Schema<Name extends keyof components['schemas']> = components['schemas'][Name];

  namespace Api {
    type Method = 'get' | 'post' | 'put' | 'patch' | 'delete';

    /** The paths that have a method. */
    type Path<M extends Method> = {
      [P in keyof paths]: paths[P][M] extends undefined ? never : P;
    }[keyof paths];

    type Request<M extends Method, P extends keyof paths> = Parameters<Operation<M, P>> &
      Body<Operation<M, P>> & { signal?: AbortSignal };

    type Response<M extends Method, P extends keyof paths> =
      Operation<M, P> extends { responses: infer R } ? Json<R[keyof R & (200 | 201 | 202)]> : never;
  }
}
