//! One SMTP session (RFC 5321), with lettre's commands and replies over our own sockets.
//!
//! It says how far a mail had come when it failed. **Invariant:** an error has a reply's status but
//! not its text, which may quote an address; and TLS is never given up once it is required.

use std::fmt::Display;
use std::io;

use lettre::Message;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::commands::{Auth, Data, Ehlo, Mail, Quit, Rcpt, Starttls};
use lettre::transport::smtp::extension::{ClientId, Extension, MailParameter, ServerInfo};
use lettre::transport::smtp::response::Response;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::refusal;
use super::settings::{Security, Server};
use crate::limits::ANSWER_BODY_WAIT_MAX;
use crate::mail::limits::SMTP_REPLY_BYTES_MAX;
use crate::mail::tls::Tls;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("the server answered {0}")]
    Status(u16),
    #[error("the server does not speak SMTP")]
    Protocol,
    #[error("the server does not offer {0}")]
    Lacks(&'static str),
    #[error("the server cannot take this address")]
    Address,
    /// The server takes no mail of this sender for now, whichever was tried.
    #[error("the account cannot send: {0}")]
    Account(String),
}

/// What a failure is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// What all mails have in common: the connection, the password, the sender.
    Server,
    Mail,
    /// The mail may have been taken, unless the server says otherwise.
    Sent,
}

trait Socket: AsyncRead + AsyncWrite + Unpin + Send {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> Socket for S {}

pub struct Session {
    socket: BufReader<Box<dyn Socket>>,
    offers: ServerInfo,
    /// The address in the last `MAIL FROM`.
    sender: String,
}

impl Session {
    /// `name` is ours.
    pub async fn open(server: &Server, name: &str, tls: &Tls) -> Result<Self, Error> {
        let socket = TcpStream::connect((server.host.as_str(), server.port)).await?;
        socket.set_nodelay(true)?;
        let mut session = match server.security {
            Security::Tls => Self::over(tls.over(socket, &server.host).await?),
            Security::Plain | Security::StartTls => Self::over(socket),
        };
        session.exchange(b"", 2).await?;
        session.greet(name).await?;
        if server.security == Security::StartTls {
            if !session.offers.supports_feature(Extension::StartTls) {
                return Err(Error::Lacks("STARTTLS"));
            }
            session.command(Starttls, 2).await?;
            // Whatever was read before TLS is dropped with the buffer.
            session = Self::over(tls.over(session.socket.into_inner(), &server.host).await?);
            session.greet(name).await?;
        }
        if let Some(credentials) = &server.credentials {
            session.sign_in(credentials).await?;
        }
        Ok(session)
    }

    pub async fn send(&mut self, message: &Message, stage: &mut Stage) -> Result<(), Error> {
        let envelope = message.envelope();
        let bytes = message.formatted();
        // Bodies are encoded, so only an address is not ASCII.
        let needs = (!bytes.is_ascii()).then_some(MailParameter::SmtpUtfEight);
        if needs.is_some() && !self.offers.supports_feature(Extension::SmtpUtfEight) {
            return Err(Error::Address);
        }
        self.sender = envelope.from().map(ToString::to_string).unwrap_or_default();
        self.command(Mail::new(envelope.from().cloned(), Vec::from_iter(needs)), 2).await?;
        *stage = Stage::Mail;
        for to in envelope.to() {
            self.command(Rcpt::new(to.clone(), Vec::new()), 2).await?;
        }
        self.command(Data, 3).await?;
        *stage = Stage::Sent;
        self.exchange(&stuffed(&bytes), 2).await.map(drop)
    }

    pub async fn quit(mut self) {
        // Nothing depends on the answer.
        let _ = timeout(ANSWER_BODY_WAIT_MAX, self.command(Quit, 2)).await;
    }

    fn over(socket: impl Socket + 'static) -> Self {
        Self {
            socket: BufReader::new(Box::new(socket)),
            offers: ServerInfo::default(),
            sender: String::new(),
        }
    }

    async fn greet(&mut self, name: &str) -> Result<(), Error> {
        let reply = self.command(Ehlo::new(ClientId::Domain(name.to_owned())), 2).await?;
        self.offers = ServerInfo::from_response(&reply).or(Err(Error::Protocol))?;
        Ok(())
    }

    async fn sign_in(&mut self, credentials: &Credentials) -> Result<(), Error> {
        let mechanism = self.offers.get_auth_mechanism(DEFAULT_MECHANISMS);
        let mechanism = mechanism.ok_or(Error::Lacks("AUTH PLAIN or LOGIN"))?;
        let mut next = Auth::new(mechanism, credentials.clone(), None);
        // LOGIN asks for the user, and then for the password.
        for _ in 0..if mechanism.supports_initial_response() { 0 } else { 2 } {
            let challenge = self.command(next.or(Err(Error::Protocol))?, 3).await?;
            next = Auth::new_from_response(mechanism, credentials.clone(), &challenge);
        }
        self.command(next.or(Err(Error::Protocol))?, 2).await.map(drop)
    }

    async fn command(&mut self, command: impl Display, class: u16) -> Result<Response, Error> {
        self.exchange(command.to_string().as_bytes(), class).await
    }

    /// Writes, and reads a reply whose status must begin with the digit `class`.
    async fn exchange(&mut self, bytes: &[u8], class: u16) -> Result<Response, Error> {
        self.socket.write_all(bytes).await?;
        self.socket.flush().await?;
        let mut bounded = (&mut self.socket).take(SMTP_REPLY_BYTES_MAX);
        let mut text = Vec::new();
        loop {
            let begin = text.len();
            if bounded.read_until(b'\n', &mut text).await? == 0 {
                return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
            }
            if text.get(begin + 3) != Some(&b'-') {
                break;
            }
        }
        // The text is optional, but lettre needs the space before it.
        if text.len() == "250\r\n".len() {
            text.insert(3, b' ');
        }
        let reply: Response = String::from_utf8_lossy(&text).parse().or(Err(Error::Protocol))?;
        let status = u16::from(reply.code());
        if status / 100 == class {
            return Ok(reply);
        }
        let why = refusal::of_account(reply.first_line().unwrap_or_default(), &self.sender);
        Err(why.map_or(Error::Status(status), |why| Error::Account(why.to_owned())))
    }
}

/// A message that ends with a line break, as it follows `DATA` (RFC 5321, 4.5.2).
fn stuffed(message: &[u8]) -> Vec<u8> {
    let mut data = Vec::with_capacity(message.len() + 8);
    for line in message.split_inclusive(|byte| *byte == b'\n') {
        data.extend(line.first().filter(|first| **first == b'.'));
        data.extend_from_slice(line);
    }
    data.extend_from_slice(b".\r\n");
    data
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_of_a_message_ends_its_data() {
        assert_eq!(stuffed(b".a\r\nb.\r\n.\r\n"), b"..a\r\nb.\r\n..\r\n.\r\n");
    }
}
