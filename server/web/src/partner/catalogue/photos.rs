//! A hotel's photos: upload some, order them, describe one, delete it.

use holdfast_api_types::error::photo::PhotoError;
use holdfast_api_types::limits::{IMPORT_BYTES_MAX, PHOTO_BYTES_MAX, PHOTOS_PER_HOTEL_MAX};
use holdfast_api_types::photo::{Amendment, Draft, PhotoId, PhotoView, Status};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::text::Text;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::{Error, waits};

use super::editor::{Editor, Saved};
use super::labels::Options;
use super::{Within, address};
use crate::limits::FILE_NAME_CHARS_SHOWN_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/catalogue/photos.html")]
struct Album<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    subjects: Options,
    /// The photos of each subject that has any, under its name.
    groups: Vec<(String, Vec<PhotoView>)>,
    e: Editor<'a>,
}

#[derive(Template)]
#[template(path = "partner/catalogue/photo.html")]
struct Edit<'a> {
    ctx: &'a PageContext,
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

async fn album(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListPhotos).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let subjects = subjects(&ctx, &hotel);
    let removed = (String::new(), ctx.t("Room types that were removed").to_owned());
    let mut groups: Vec<_> =
        subjects.iter().chain([&removed]).map(|it| (it.1.clone(), Vec::new())).collect();
    for photo in ctx.state.photos.list(&caller, id)? {
        let subject = photo.room_type_id.as_deref().unwrap_or_default();
        let at = subjects.iter().position(|it| it.0 == subject).unwrap_or(subjects.len());
        if let Some((_, photos)) = groups.get_mut(at) {
            photos.push(photo);
        }
    }
    groups.retain(|(_, photos)| !photos.is_empty());
    let e = Editor::new(&ctx, address(&hotel, "/photos/upload"), Saved::default(), None);
    ctx.render(&Album { ctx: &ctx, hotel: &hotel, subjects, groups, e })
}

/// Adds the files in their order. One that is refused does not keep the others out.
async fn upload(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreatePhoto).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let draft = read(&form)?;
    let mut next = Some(form.file()?);
    let mut added = 0;
    let mut faults = Vec::new();
    while let Some(mut file) = next {
        if added + faults.len() >= PHOTOS_PER_HOTEL_MAX {
            return Err(PhotoError::AlbumFull.into());
        }
        // Phones give every photo the same name.
        let key = |digest| form.key(&caller, &(&draft, digest)).map(Some);
        let adding = ctx.state.photos.add(&caller, id, &draft, &mut file.content.pieces, key);
        match Box::pin(adding).await {
            Ok(_) => added += 1,
            Err(Error::Photo(refused @ PhotoError::Refused(_))) => {
                let name: String = file.name.chars().take(FILE_NAME_CHARS_SHOWN_MAX).collect();
                for mut fault in ctx.worded(refused.into()).errors.clone() {
                    // The summary of errors prints this before the detail.
                    fault.pointer.clone_from(&name);
                    faults.push(fault);
                }
            }
            Err(error) => return Err(error.into()),
        }
        next = waits::outside(Box::pin(file.next_file())).await?;
    }
    if added == 0
        && let [only] = faults.as_slice()
    {
        return Err(ctx.own_fault("file", &only.detail));
    }
    if !faults.is_empty() {
        let detail = ctx.t("Photos added: {0}. The other files were refused.").with(added);
        let mut problem = ctx.own_fault("file", detail);
        problem.errors.extend(faults);
        return Err(problem);
    }
    let notice = match added {
        1 => ctx.t("The photo is added.").to_owned(),
        several => ctx.t("{0} photos are added.").with(several),
    };
    ctx.done(address(&hotel, "/photos"), notice)
}

async fn page(ctx: PageContext, within: Within) -> Answer {
    let caller = ctx.may(Operation::GetPhoto).await?;
    let (_, photo) = own(&ctx, &caller, &within)?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(within.0)?;
    let mut saved = Saved::default();
    saved.set("/alt/th", &photo.alt.th);
    saved.set("/alt/en", &photo.alt.en);
    saved.each("/room_type_id", &photo.room_type_id);
    let e = Editor::new(&ctx, ctx.path(), saved, Some(photo.version));
    let mut subjects = subjects(&ctx, &hotel);
    let removed = photo.room_type_id.clone().filter(|id| subjects.iter().all(|it| it.0 != *id));
    subjects.extend(removed.map(|id| (id, ctx.t("A room type that was removed").to_owned())));
    ctx.render(&Edit { ctx: &ctx, hotel: &hotel, subjects, photo: &photo, e })
}

async fn save(ctx: PageContext, within: Within, form: Form) -> Answer {
    let caller = ctx.may(Operation::UpdatePhoto).await?;
    let (id, photo) = own(&ctx, &caller, &within)?;
    let Draft { alt, room_type } = read(&form)?;
    let is_moved = room_type.map(|id| id.to_string()) != photo.room_type_id;
    let room_type = is_moved.then_some(room_type);
    let amendment = Amendment { alt: Some(alt), room_type, position: None };
    ctx.state.photos.change(&caller, id, Some(form.version()?), &amendment).await?;
    ctx.done(all_photos(&within), ctx.t("Saved."))
}

/// It names the new place and not a step, so that sending it twice moves the photo once.
async fn reorder(ctx: PageContext, within: Within, form: Form) -> Answer {
    let caller = ctx.may(Operation::UpdatePhoto).await?;
    let (id, _) = own(&ctx, &caller, &within)?;
    let position = form.text("/position").parse().ok();
    let amendment = Amendment { alt: None, room_type: None, position };
    ctx.state.photos.change(&caller, id, None, &amendment).await?;
    ctx.done(format_args!("{}#{id}", all_photos(&within)), ctx.t("The photo is moved."))
}

async fn delete(ctx: PageContext, within: Within) -> Answer {
    let caller = ctx.may(Operation::DeletePhoto).await?;
    ctx.state.photos.delete(&caller, own(&ctx, &caller, &within)?.0).await?;
    ctx.done(all_photos(&within), ctx.t("The photo is deleted."))
}

/// The photo of a path, if it is that hotel's and the caller manages it.
fn own(
    ctx: &PageContext,
    caller: &Principal,
    Within(hotel, id): &Within,
) -> Result<(PhotoId, PhotoView), Problem> {
    let found = id.parse().ok().and_then(|id| Some((id, ctx.state.photos.read(caller, id).ok()?)));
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
fn subjects(ctx: &PageContext, hotel: &Hotel) -> Options {
    let named = ctx.state.room_types_of(hotel);
    let named = named.map(|it| (it.id.to_string(), ctx.name(&it.draft.name).to_owned()));
    std::iter::once((String::new(), ctx.t("The hotel itself").to_owned())).chain(named).collect()
}

impl Album<'_> {
    fn file_hint(&self) -> String {
        let hint = self.ctx.t("JPEG, PNG or WebP, up to {0} MB each. You can choose several.");
        hint.with(PHOTO_BYTES_MAX >> 20)
    }

    /// The most bytes of one file and of the whole form, for the script.
    fn size_limits(&self) -> String {
        format!("{PHOTO_BYTES_MAX} {IMPORT_BYTES_MAX}")
    }
}
