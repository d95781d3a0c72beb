//! A hotel's photos: upload one, order them, describe one, delete it.

use holdfast_app::principal::Principal;
use holdfast_contract::limits::PHOTO_BYTES_MAX;
use holdfast_contract::photo::{Amendment, Draft, PhotoId, PhotoView, Status};
use holdfast_contract::text::Text;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;

use super::editor::{Editor, Saved};
use super::labels::Options;
use super::{Within, address};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "rooms/photos.html")]
struct Album<'a> {
    v: &'a Visit,
    hotel: &'a Hotel,
    subjects: Options,
    /// The photos of each subject that has any, under its name.
    groups: Vec<(String, Vec<PhotoView>)>,
    e: Editor<'a>,
}

#[derive(Template)]
#[template(path = "rooms/photo.html")]
struct Edit<'a> {
    v: &'a Visit,
    hotel: &'a Hotel,
    subjects: Options,
    photo: &'a PhotoView,
    e: Editor<'a>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/photos", get(album))
        .route("/partner/hotels/{id}/photos/upload", post(upload))
        .route("/partner/hotels/{id}/photos/{item}", get(page).post(save))
        .route("/partner/hotels/{id}/photos/{item}/move", post(reorder))
        .route("/partner/hotels/{id}/photos/{item}/delete", post(delete))
}

async fn album(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/hotels/{id}/photos").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let subjects = subjects(&v, &hotel);
    let removed = (String::new(), v.t("Room types that were removed").to_owned());
    let mut groups: Vec<_> =
        subjects.iter().chain([&removed]).map(|it| (it.1.clone(), Vec::new())).collect();
    for photo in v.state.media().list(&caller, id)? {
        let subject = photo.room_type_id.as_deref().unwrap_or_default();
        let at = subjects.iter().position(|it| it.0 == subject).unwrap_or(subjects.len());
        if let Some((_, photos)) = groups.get_mut(at) {
            photos.push(photo);
        }
    }
    groups.retain(|(_, photos)| !photos.is_empty());
    let e = Editor::new(&v, address(&hotel, "/photos/upload"), Saved::default(), None);
    v.render(&Album { v: &v, hotel: &hotel, subjects, groups, e })
}

async fn upload(v: Visit, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = v.may("post /v1/hotels/{id}/photos").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let (draft, file) = (read(&form)?, form.file()?);
    // Phones give every photo the same name.
    let key = |digest| form.key(&caller, &(&draft, digest)).map(Some);
    let added = v.state.media().add((&caller, id), &draft, file.content.pieces, key);
    Box::pin(added).await.map_err(|mut problem| {
        // The frame's name for the field.
        for error in problem.errors.iter_mut().filter(|error| error.pointer == "/file") {
            "file".clone_into(&mut error.pointer);
        }
        problem
    })?;
    v.done(address(&hotel, "/photos"), v.t("The photo is added."))
}

async fn page(v: Visit, within: Within) -> Answer {
    let caller = v.may("get /v1/photos/{id}").await?;
    let (_, photo) = own(&v, &caller, &within)?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(within.0)?;
    let mut saved = Saved::default();
    saved.set("/alt/th", &photo.alt.th);
    saved.set("/alt/en", &photo.alt.en);
    saved.each("/room_type_id", &photo.room_type_id);
    let e = Editor::new(&v, v.path(), saved, Some(photo.version));
    let mut subjects = subjects(&v, &hotel);
    let removed = photo.room_type_id.clone().filter(|id| subjects.iter().all(|it| it.0 != *id));
    subjects.extend(removed.map(|id| (id, v.t("A room type that was removed").to_owned())));
    v.render(&Edit { v: &v, hotel: &hotel, subjects, photo: &photo, e })
}

async fn save(v: Visit, within: Within, form: Form) -> Answer {
    let caller = v.may("patch /v1/photos/{id}").await?;
    let ((id, photo), Draft { alt, room_type }) = (own(&v, &caller, &within)?, read(&form)?);
    let is_moved = room_type.map(|id| id.to_string()) != photo.room_type_id;
    let room_type = is_moved.then_some(room_type);
    let amendment = Amendment { alt: Some(alt), room_type, position: None };
    v.state.media().change(&caller, (id, Some(form.version()?)), &amendment).await?;
    v.done(all_photos(&within), v.t("Saved."))
}

/// It names the new place and not a step, so that sending it twice moves the photo once.
async fn reorder(v: Visit, within: Within, form: Form) -> Answer {
    let caller = v.may("patch /v1/photos/{id}").await?;
    let (id, _) = own(&v, &caller, &within)?;
    let position = form.text("/position").parse().ok();
    let amendment = Amendment { alt: None, room_type: None, position };
    v.state.media().change(&caller, (id, None), &amendment).await?;
    v.done(format_args!("{}#{id}", all_photos(&within)), v.t("The photo is moved."))
}

async fn delete(v: Visit, within: Within) -> Answer {
    let caller = v.may("delete /v1/photos/{id}").await?;
    v.state.media().delete(&caller, own(&v, &caller, &within)?.0).await?;
    v.done(all_photos(&within), v.t("The photo is deleted."))
}

/// The photo of a path, if it is that hotel's and the caller manages it.
fn own(
    v: &Visit,
    caller: &Principal,
    Within(hotel, id): &Within,
) -> Result<(PhotoId, PhotoView), Problem> {
    let found = id.parse().ok().and_then(|id| Some((id, v.state.media().read(caller, id).ok()?)));
    found
        .filter(|(_, it)| it.hotel_id == hotel.to_string())
        .ok_or_else(|| Problem::not_found("photo"))
}

fn all_photos(Within(hotel, _): &Within) -> String {
    format!("/partner/hotels/{hotel}/photos")
}

fn read(form: &Form) -> Result<Draft, Problem> {
    let [th, en] = ["/alt/th", "/alt/en"].map(|name| form.text(name).to_owned());
    Draft::check(&Text { th, en }, form.optional("/room_type_id"))
}

/// What a photo may show: the hotel, or a room type.
fn subjects(v: &Visit, hotel: &Hotel) -> Options {
    let room_types = hotel.room_types.iter().filter_map(|ix| v.state.reader().room_type(*ix));
    let named = room_types.filter(|it| !it.removed);
    let named = named.map(|it| (it.id.to_string(), v.name(&it.draft.name).to_owned()));
    std::iter::once((String::new(), v.t("The hotel itself").to_owned())).chain(named).collect()
}

impl Album<'_> {
    fn file_hint(&self) -> String {
        self.v.t("JPEG, PNG or WebP, up to {0} MB.").with(PHOTO_BYTES_MAX >> 20)
    }
}
