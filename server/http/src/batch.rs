//! Does for each item of a batch what the middleware does for a request: the rate limit, the
//! confirmation of refusals, their language and their record, and the metrics.
//!
//! **Invariant:** an item is counted, confirmed and recorded as a single request would be.

use axum::body::Body;
use axum::extract::Request;
use axum::response::Response;
use futures_util::future::BoxFuture;
use holdfast_api_types::batch::parse_batch;
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::to_json::ToJson;
use holdfast_engine::Idempotency;
use holdfast_engine::codec::Encode;
use holdfast_marketplace::permissions::Operation;
use holdfast_marketplace::{Done, OnBehalfOf, clock, origin};
use holdfast_telemetry::refusals::{Caller, Refused};
use http::{HeaderValue, Method, StatusCode, header};
use serde::de::DeserializeOwned;

use crate::arrival::Arrival;
use crate::auth::Principal;
use crate::confirmed::rests_on_state;
use crate::idempotency::ScopedKey;
use crate::lanes::Class;
use crate::limits::BATCH_BODY_BYTES_MAX;
use crate::middleware::mark;
use crate::prefer::Return;
use crate::rate::{RateHeaders, Who};
use crate::state::AppState;
use crate::{body, language};

/// Room for the result of most items in a minimal reply, in bytes.
const MINIMAL_ITEM_BYTES: usize = 256;
/// The same in a full reply.
const FULL_ITEM_BYTES: usize = 2_048;

/// A use case that returns one result for each draft, in their order.
pub type UseCase<D, M> = for<'a> fn(
    OnBehalfOf<'a>,
    &'a [(&'a D, Idempotency)],
) -> BoxFuture<'a, Vec<Result<Done<M>, Problem>>>;

/// The key and the body of an item, or why it is refused already.
pub type KeyedItem<T> = Result<(ScopedKey, T), Problem>;

/// A request with many items.
pub struct Batch<'a> {
    state: &'a AppState,
    principal: &'a Principal,
    operation: Operation,
    pub language: Language,
    pub form: Return,
    rate_headers: RateHeaders,
}

impl<'a> Batch<'a> {
    /// Reads a request to `operation`, whose items are requests to `single`. Items beyond the
    /// caller's rate are refused. The first one never is, because the request has paid for it.
    pub async fn read<T: DeserializeOwned + Send>(
        state: &'a AppState,
        principal: &'a Principal,
        request: Request,
        operation: Operation,
        single: Operation,
    ) -> Result<(Self, Vec<KeyedItem<T>>), Problem> {
        body::expect_json(request.headers())?;
        body::refuse_encoding(request.headers())?;
        let language = language::asked(&request);
        let form = Return::of(request.headers());
        let address = request.extensions().get::<Arrival>().map(|arrival| arrival.address);
        let bytes = body::read_up_to(request, BATCH_BODY_BYTES_MAX).await?;
        let parsed = parse_batch::<T>(&bytes)?;
        operation.admit_items(&state.app, principal, parsed.len()).await?;

        let class = Class::of(&Method::POST, single.path());
        let who = Who::from(principal);
        let mut rate_headers = RateHeaders::default();
        let mut exceeded: Option<Problem> = None;
        let mut items = Vec::with_capacity(parsed.len());
        let all = parsed.len();
        let mut paid = 1;
        for item in parsed {
            if items.len() == paid && exceeded.is_none() {
                let count = rate_headers.next_count(all - paid);
                (rate_headers, exceeded) = state.rates.admit_many(class, address, count, || who);
                paid += count.get() as usize;
            }
            items.push(exceeded.clone().map_or(item, Err).and_then(|item| {
                let key = item.key.as_deref();
                Ok((ScopedKey::of_item(key, single.path(), principal, state.reader())?, item.body))
            }));
        }
        Ok((Self { state, principal, operation, language, form, rate_headers }, items))
    }

    /// The digests for an item's command, from the `meaning` of its validated draft.
    pub fn bind(&self, key: ScopedKey, meaning: &impl Encode) -> Idempotency {
        let reader = self.state.reader();
        let bound = key.bind(Some(reader), self.state.sealer(), self.principal, meaning);
        reader.prefetch_answer(bound.key);
        bound
    }

    /// Runs the use case for the valid items. In a cluster, those that this node refuses because of
    /// its state run again once a leader has confirmed that state.
    pub async fn decide<D: Sync + Send, M: Send>(
        &self,
        items: Vec<Result<(D, Idempotency), Problem>>,
        use_case: UseCase<D, M>,
    ) -> Vec<Result<Done<M>, Problem>> {
        let by = self.state.on_behalf_of(self.principal);
        let mut valid = Vec::with_capacity(items.len());
        for (draft, key) in items.iter().flatten() {
            valid.push((draft, *key));
        }
        let mut results = use_case(by, &valid).await;
        if self.state.node().in_cluster() {
            self.confirm(&valid, &mut results, use_case).await;
        }
        let mut results = results.into_iter();
        let mut next = || results.next().unwrap_or_else(|| Err(Problem::internal()));
        items.into_iter().map(|item| item.and_then(|_| next())).collect()
    }

    async fn confirm<D: Sync, M: Send>(
        &self,
        items: &[(&D, Idempotency)],
        results: &mut [Result<Done<M>, Problem>],
        use_case: UseCase<D, M>,
    ) {
        let mut again = Vec::new();
        let mut refusals = Vec::new();
        for (item, result) in items.iter().zip(results) {
            if result.as_ref().is_err_and(rests_on_state) {
                again.push(*item);
                refusals.push(result);
            }
        }
        if again.is_empty() {
            return;
        }
        metrics::counter!("holdfast_http_refusals_confirmed_total").increment(again.len() as u64);
        let index = match self.state.app.confirmed().await.map_err(Problem::from) {
            Ok(point) => point.index,
            Err(problem) => {
                for refusal in refusals {
                    *refusal = Err(problem.clone());
                }
                return;
            }
        };
        let decided = use_case(self.state.on_behalf_of(self.principal), &again).await;
        for (refusal, mut result) in refusals.into_iter().zip(decided) {
            if let Err(problem) = &mut result
                && rests_on_state(problem)
            {
                problem.index = Some(index);
            }
            *refusal = result;
        }
    }

    /// Writes the results into one buffer. `show` gives the status and the body of a success.
    pub fn reply<M, V: ToJson>(
        self,
        results: Vec<Result<Done<M>, Problem>>,
        show: impl Fn(&M) -> Result<(StatusCode, V), Problem>,
    ) -> Result<Response, Problem> {
        let each = if self.form == Return::Minimal { MINIMAL_ITEM_BYTES } else { FULL_ITEM_BYTES };
        let mut json = Vec::with_capacity(each * results.len());
        let mut counts: Vec<(StatusCode, u64)> = Vec::new();
        let mut highest: Option<u64> = None;
        json.extend_from_slice(b"{\"items\":[");
        for result in results {
            if !counts.is_empty() {
                json.push(b',');
            }
            let shown = result.and_then(|done| {
                highest = highest.max(Some(done.index));
                Ok((show(&done.made)?, done.replayed))
            });
            let status = match shown {
                Ok(((status, view), replayed)) => {
                    begin_item(&mut json, status, replayed);
                    view.write_json(&mut json).map_err(|_| Problem::internal())?;
                    status
                }
                Err(problem) => {
                    let status = problem.status;
                    highest = highest.max(problem.index);
                    begin_item(&mut json, status, problem.replayed);
                    json.extend(self.refuse(problem));
                    status
                }
            };
            json.push(b'}');
            match counts.iter_mut().find(|(counted, _)| *counted == status) {
                Some((_, count)) => *count += 1,
                None => counts.push((status, 1)),
            }
        }
        json.extend_from_slice(b"]}");
        let door = self.operation.path();
        for (status, count) in counts {
            let status = status.as_str().to_owned();
            metrics::counter!("holdfast_http_batch_items_total", "door" => door, "status" => status)
                .increment(count);
        }

        let mut response = Response::new(Body::from(json));
        let headers = response.headers_mut();
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
        if let Some(index) = highest {
            mark(headers, index, false);
        }
        language::declare(headers, self.language);
        self.rate_headers.write(headers);
        Ok(self.form.declared(response))
    }

    /// Records the refusal of an item, and returns its document.
    fn refuse(&self, problem: Problem) -> Vec<u8> {
        let trace = origin::current().map_or(0, |origin| u128::from_be_bytes(origin.trace));
        self.state.telemetry.refusals.note(&Refused {
            at_ms: clock::wall_clock_ms(),
            trace,
            caller: Some(Caller::from(self.principal)),
            method: "POST",
            path: self.operation.path(),
            problem: &problem,
        });
        problem.in_language(self.language).body(&format!("{trace:032x}"))
    }
}

/// Writes a result up to its body.
fn begin_item(json: &mut Vec<u8>, status: StatusCode, replayed: bool) {
    let replayed = if replayed { "true" } else { "false" };
    for text in ["{\"status\":", status.as_str(), ",\"replayed\":", replayed, ",\"body\":"] {
        json.extend_from_slice(text.as_bytes());
    }
}
