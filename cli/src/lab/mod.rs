//! `quorate lab`.

mod cache;
mod opened;
mod source;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::{fs, io};

use hyper::body::Bytes;
use hyper::{Method, StatusCode};

use self::opened::Opened;
use self::source::Source;
use crate::arguments::Lab;
use crate::error::{Error, Exit};
use crate::http::{self, Pages, Request, Response};
use crate::signals::Signals;

/// The port that reports link to.
const USUAL_PORT: u16 = 4173;

/// The Lab's own files, by path. No request can name a file on disk.
type Files = HashMap<String, (&'static str, Bytes)>;

pub(crate) async fn lab(arguments: Lab, installed: Option<PathBuf>, mut signals: Signals) -> Result<Exit, Error> {
    // A wrong file or port is reported before the build.
    let opened = Opened::read(&arguments.files, arguments.encoding)?;
    let bind = |port| http::bind(SocketAddr::new(arguments.host, port));
    let (listener, port) = match (arguments.port, bind(arguments.port.unwrap_or(USUAL_PORT)).await) {
        (None, Err(_)) => bind(0).await?,
        (_, bound) => bound?,
    };
    let site = tokio::select! {
        site = find_site(arguments.site, arguments.source, installed) => site?,
        number = signals.next() => return Ok(Exit::Signal(number)),
    };
    let mut files = Files::new();
    load_folder(&site, "", &mut files).map_err(Error::io(format!("cannot read {}", site.display())))?;
    let (files, opened) = (Arc::new(files), Arc::new(Mutex::new(opened)));
    http::serve(listener, String::new(), Pages::Own, move |request| {
        let mut opened = opened.lock().unwrap_or_else(PoisonError::into_inner);
        std::future::ready(respond(&files, &mut opened, &request))
    });
    crate::print(&format!("http://{}/", SocketAddr::new(arguments.host, port)));
    signals.next().await;
    Ok(Exit::Success)
}

async fn find_site(
    given: Option<PathBuf>,
    source: Option<PathBuf>,
    installed: Option<PathBuf>,
) -> Result<PathBuf, Error> {
    if let Some(folder) = given {
        let missing = Error::Invalid(format!("{} does not contain Quorum Lab", folder.display()));
        return is_site(&folder).then_some(folder).ok_or(missing);
    }
    if let Some(root) = source {
        return cache::site(Ok(Source::at(root)?)).await;
    }
    // On macOS, the program's path may be that of a symbolic link.
    let program = std::env::current_exe().and_then(fs::canonicalize).ok();
    let beside = program.and_then(|program| Some(program.parent()?.parent()?.join("share/quorate/lab")));
    match installed.into_iter().chain(beside).find(|folder| is_site(folder)) {
        Some(site) => Ok(site),
        None => cache::site(Source::of_installation()).await,
    }
}

fn is_site(folder: &Path) -> bool {
    folder.join("index.html").is_file() && folder.join("quorum-lab.js").is_file()
}

/// Loads a folder with its subfolders. Symbolic links to folders are not followed, so the recursion ends.
fn load_folder(folder: &Path, prefix: &str, files: &mut Files) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = format!("{prefix}/{}", entry.file_name().display());
        if entry.file_type()?.is_dir() {
            load_folder(&entry.path(), &path, files)?;
            continue;
        }
        let content_type = match path.rsplit('.').next() {
            Some("html") => "text/html; charset=utf-8",
            Some("js") => "text/javascript",
            Some("wasm") => "application/wasm",
            _ => "text/plain; charset=utf-8",
        };
        files.insert(path, (content_type, fs::read(entry.path())?.into()));
    }
    Ok(())
}

fn respond(files: &Files, opened: &mut Opened, request: &Request) -> Response {
    let found = match request.uri().path() {
        "/" | "/index.html" => files
            .get("/index.html")
            .map(|(content_type, page)| (*content_type, opened.refresh(page))),
        path => opened.get(path).or_else(|| files.get(path).cloned()),
    };
    match (request.method(), found) {
        (&Method::GET | &Method::HEAD, Some((content_type, bytes))) => {
            http::respond(StatusCode::OK, content_type, bytes)
        }
        (_, Some(_)) => http::error(StatusCode::METHOD_NOT_ALLOWED, "this path takes GET"),
        (_, None) => http::error(StatusCode::NOT_FOUND, "there is no such file"),
    }
}
